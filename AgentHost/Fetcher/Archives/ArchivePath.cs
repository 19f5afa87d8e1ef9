using System.Collections.Immutable;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Fetcher.Archives;

/// <summary>An archive entry's path below the sandbox. As in GNU tar, a leading slash is dropped and <c>..</c> is refused.</summary>
/// <param name="Parts">Plain names; empty for the sandbox itself.</param>
internal sealed record ArchivePath(ImmutableArray<RawName> Parts)
{
    /// <summary>Linux's longest path, in bytes.</summary>
    public const int LengthMax = 4095;

    /// <summary>The path for messages.</summary>
    public string Text => string.Join('/', Parts);

    /// <summary>True for the sandbox itself and the task's output files, which nothing may replace.</summary>
    public bool IsReserved => Parts is [] or [{ Bytes: SandboxPath.OutputName or SandboxPath.ErrorsName }, ..];

    public static ArchivePath Parse(string name) => Parse(RawName.Of(name));

    /// <exception cref="FetchException">The name goes up, or no file can have it.</exception>
    public static ArchivePath Parse(RawName name)
    {
        if (name.Bytes.Length > LengthMax || name.Bytes.Contains('\0', StringComparison.Ordinal))
            throw new FetchException($"a name in it contains NUL or has more than {LengthMax} bytes");
        var parts = name.Bytes.Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (parts.Contains("..")) throw new FetchException($"'{name}' in it has '..' in its path; repack the archive");
        return new ArchivePath([.. parts.Where(part => part != ".").Select(part => new RawName(part))]);
    }
}
