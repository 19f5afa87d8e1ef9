using System.Text;
using MesosOrleans.Cli.Cluster;

namespace MesosOrleans.Cli.SandboxFiles;

/// <summary>A file of a sandbox that is read from somewhere on.</summary>
internal sealed class FollowedFile(SlaveHttp slaves, SandboxTarget target, Stream output)
{
    private const int PageSize = 64 << 10;

    // As Mesos's own tail asks.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    // Whether the task lives the silo is asked seldom, since it answers with all that it knows.
    private const int QuietPagesMax = 6;

    private readonly LogReader _reader = new(slaves, target.Slave, target.Address, target.Path);

    /// <summary>Prints the last lines, all if there are fewer.</summary>
    public async Task Last(int lines, CancellationToken cancel)
    {
        var last = await slaves.Read(target.Slave, target.Address, target.Path, -1, cancel, "last");
        var kept = new List<byte[]>();
        var newlines = 0;
        for (var at = last.Offset; at > 0 && newlines <= lines;)
        {
            var from = Math.Max(0, at - PageSize);
            var read = await slaves.Read(target.Slave, target.Address, target.Path, from, cancel, last.File);
            if (read.File != last.File || read.Data.Length < at - from) break;
            var page = Encoding.Latin1.GetBytes(read.Data, 0, (int)(at - from));
            kept.Insert(0, page);
            newlines += page.Count(one => one == '\n');
            at = from;
        }

        byte[] end = [.. kept.SelectMany(page => page)];
        await output.WriteAsync(end.AsMemory(StartOfLast(end, lines)), cancel);
        await output.FlushAsync(cancel);
        _reader.Position = (last.File, last.Offset);
    }

    public async Task SkipTo(LogRange range, CancellationToken cancel)
    {
        try
        {
            _reader.Position = await range.FindStart(slaves, target, cancel);
        }
        catch (FileNotFoundException)
        {
            // The task is still starting, so all that it writes is new.
        }
    }

    /// <summary>Prints what is added, until the task has ended and all of it is printed.</summary>
    public async Task Follow(Func<Task<bool>> hasEnded, CancellationToken cancel)
    {
        var quiet = QuietPagesMax;
        var isLast = false;
        while (true)
        {
            var page = await Next(isLast, cancel);
            if (page.Length > 0)
            {
                await output.WriteAsync(page, cancel);
                await output.FlushAsync(cancel);
                quiet = 0;
                continue;
            }

            if (isLast)
            {
                return;
            }

            if (++quiet >= QuietPagesMax)
            {
                // What it wrote before its end may have come after the page.
                isLast = await hasEnded();
                quiet = 0;
            }

            if (!isLast)
            {
                await Task.Delay(Pause, cancel);
            }
        }
    }

    /// <summary>Where the last lines begin. A newline at the very end ends a line, and begins none.</summary>
    public static int StartOfLast(ReadOnlySpan<byte> text, int lines)
    {
        var at = text.Length > 0 && text[^1] == '\n' ? text.Length - 1 : text.Length;
        if (lines == 0)
        {
            return text.Length;
        }

        for (; lines > 0 && at >= 0; lines--)
        {
            at = text[..at].LastIndexOf((byte)'\n');
        }

        return at + 1;
    }

    private async Task<byte[]> Next(bool isLast, CancellationToken cancel)
    {
        try
        {
            return await _reader.Next(cancel);
        }
        catch (FileNotFoundException) when (!isLast)
        {
            // The task is still starting, or its log is being replaced.
            return [];
        }
    }
}
