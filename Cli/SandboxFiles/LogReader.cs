using System.Text;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.SandboxFiles;

/// <summary>Reads a log page by page, across rotations. It starts at the oldest rotated file.</summary>
internal sealed class LogReader(SlaveHttp slaves, string slave, string address, string path)
{
    /// <summary>The file's identity is null with an agent of version 0.1.0, which does not rotate.</summary>
    public (string? File, long Offset) Position { get; set; } = ("first", 0);

    /// <summary>Returns no bytes at the end of the log.</summary>
    public async Task<byte[]> Next(CancellationToken cancel)
    {
        while (true)
        {
            var before = Position;
            var page = await slaves.ReadLog(slave, address, path, before.Offset, before.File, cancel);
            var name = TerminalText.Escape(Path.GetFileName(path));
            if (page.HasGap) await Console.Error.WriteLineAsync($"mesos: rotation may have deleted a part of {name} before it was read");
            Position = (page.File, page.Offset + page.Data.Length);
            if (page.Data.Length > 0 || page.File == before.File) return Encoding.Latin1.GetBytes(page.Data);
        }
    }

    /// <summary>Copies until it has caught up with the writer.</summary>
    public async Task CopyTo(Stream output, CancellationToken cancel)
    {
        // A page that was read is always written, because the position is already behind it.
        while (await Next(cancel) is { Length: > 0 } page) await output.WriteAsync(page, CancellationToken.None);
    }
}
