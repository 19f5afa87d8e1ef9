using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Flags;
using MesosOrleans.Launcher;

namespace MesosOrleans.AgentHost.Http;

/// <summary>An open file of a log.</summary>
/// <param name="Opened">The receiver disposes its file.</param>
/// <param name="Start">How many bytes of the log came before it; null if the log has no record.</param>
internal sealed record LogPiece(OpenedFile Opened, long? Start);

/// <summary>Finds the files of a log. Where there is a <see cref="LogRecord"/>, it leaves out files that only have such a name.</summary>
internal sealed class LogFiles(SandboxAddress log)
{
    /// <summary>It is read before any file is opened, so files that end before it have lost output. Null without a record.</summary>
    public long? Total { get; } = ReadTotal(log);

    /// <summary>The search has met a file that it could not open.</summary>
    public bool HasUnreadable { get; private set; }

    public IEnumerable<LogPiece> OpenNewestFirst()
    {
        var newerStart = long.MaxValue;

        // Files only move to higher numbers, and one number is vacant while they do.
        var vacant = 0;
        for (var age = 0; vacant < 2 && age <= ContainerLogFlags.FilesMax; age++)
        {
            var opened = SandboxFileStore.Open(age == 0 ? log : log with { File = $"{log.File}.{age}" });
            HasUnreadable |= opened.Refusal == FileRefusal.Unreadable;
            vacant = opened.File is null ? vacant + 1 : 0;
            if (opened.File is null) continue;

            var start = Total is null ? null : LogRecord.GetStart((int)opened.File.DangerousGetHandle());
            if (Total is null || age == 0 || start < newerStart)
            {
                newerStart = start ?? newerStart;

                // A newest file that the writer has not yet used continues the log.
                yield return new(opened, start ?? Total);
            }
            else
            {
                opened.File.Dispose();
            }
        }
    }

    /// <summary>
    /// Whether a log without a record has dropped output. The writer makes the mark before it deletes a file, so the files must be open
    /// before this is asked.
    /// </summary>
    public bool HasCutMark()
    {
        if (Total is not null) return false;

        using var mark = SandboxFileStore.Open(log with { File = log.File + RotatingLog.CutSuffix }).File;
        return mark is not null;
    }

    private static long? ReadTotal(SandboxAddress log)
    {
        using var directory = SandboxFileStore.OpenAny(log with { File = Path.GetDirectoryName(log.File)! }, out _);
        return directory is null ? null : LogRecord.GetTotal((int)directory.DangerousGetHandle(), Path.GetFileName(log.File));
    }
}
