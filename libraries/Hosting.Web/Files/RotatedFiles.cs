using System.Text;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using MesosOrleans.Flags;

namespace MesosOrleans.AgentHost.Http;

/// <summary>Reads a log and its rotated files as one stream. A reader's position is a file's identity and an offset in that file.</summary>
internal static class RotatedFiles
{
    private const int RetriesMax = 4;

    /// <summary>Returns null if the log has no file.</summary>
    /// <param name="log">The newest file.</param>
    /// <param name="wanted">An identity from an earlier page, <c>first</c> or <c>last</c>.</param>
    /// <param name="offset">A negative offset asks for the end of that file.</param>
    /// <param name="length">The most bytes to read.</param>
    public static FilePage? Read(SandboxAddress log, string wanted, long offset, long length)
    {
        // A burst of rotations can hide the older files from one search, so a second search must confirm the oldest file.
        var page = Search(log, wanted, offset, length);
        for (var i = 0; i < RetriesMax && (page is null or { HasGap: true } || wanted == "first"); i++)
        {
            var before = page;
            page = Search(log, wanted, offset, length);
            if (page?.File == before?.File) break;
        }

        return page;
    }

    /// <summary>The identity and the size of a log's newest file, or null.</summary>
    public static (string Identity, long Size)? Measure(SandboxAddress log)
    {
        var opened = SandboxFileStore.Open(log);
        using var file = opened.File;
        return file is not null && IdentityOf(opened) is { } identity ? (identity, opened.Length) : null;
    }

    /// <summary>An empty page before which all output is older than the time. It is null if the log has no file.</summary>
    public static FilePage? FindTime(SandboxAddress log, DateTimeOffset since, LogTimes times)
    {
        FilePage? oldest = null;
        for (var age = 0; age <= ContainerLogFlags.FilesMax; age++)
        {
            var opened = SandboxFileStore.Open(age == 0 ? log : log with { File = $"{log.File}.{age}" });
            using var file = opened.File;
            if (file is null || FileStatusStore.Of(file) is not { } status) break;

            var start = new FilePage(0, "") { File = IdentityOf(opened), IsTimed = true };

            // The time of the last write is cut to the second.
            if (status.Modified < since.AddSeconds(-1)) return start with { Offset = opened.Length };
            if (times.SizeAt(start.File!, since) is { } size && size <= opened.Length) return start with { Offset = size };

            var born = DateTimeOffset.UnixEpoch.AddTicks(status.Identity.Born / TimeSpan.NanosecondsPerTick);
            if (born < since) return start with { IsTimed = opened.Length == 0 || since - born < LogTimes.Interval * 2 };

            oldest = start;
        }

        // A reader that starts at the first file learns whether older ones are gone.
        var files = new LogFiles(log);
        return oldest is not null && (files.Total is not null || files.HasCutMark()) ? oldest with { File = "first" } : oldest;
    }

    private static FilePage? Search(SandboxAddress log, string wanted, long offset, long length)
    {
        var files = new LogFiles(log);
        LogPiece? newer = null;
        try
        {
            foreach (var piece in files.OpenNewestFirst())
            {
                if (wanted == "last" || wanted == IdentityOf(piece.Opened))
                {
                    using var file = piece.Opened.File;
                    return offset >= piece.Opened.Length && newer is not null ? PageOf(newer, 0) : PageOf(piece, offset);
                }

                newer?.Opened.File!.Dispose();
                newer = piece;
            }

            if (newer is not null) return PageOf(newer, 0) with { HasGap = wanted != "first" || files.HasCutMark() };

            // All files are gone, but a reader must still learn what it has missed.
            return files.Total > 0 ? new FilePage(0, "") { File = "none", Position = files.Total, Total = files.Total } : null;
        }
        finally
        {
            newer?.Opened.File!.Dispose();
        }

        FilePage PageOf(LogPiece piece, long from)
        {
            var page = ReadPage(piece.Opened, from, length);
            return page with { Position = piece.Start + page.Offset, Total = files.Total };
        }
    }

    private static string? IdentityOf(OpenedFile file) => FileStatusStore.Of(file.File!)?.Identity is var (inode, born)
        ? $"{inode:x}-{born:x}"
        : null;

    private static FilePage ReadPage(OpenedFile file, long offset, long length)
    {
        var start = offset < 0 ? file.Length : Math.Min(offset, file.Length);
        var bytes = new byte[Math.Min(length, file.Length - start)];
        return new(start, Encoding.Latin1.GetString(bytes, 0, RandomAccess.Read(file.File!, bytes, start))) { File = IdentityOf(file) };
    }
}
