namespace MesosOrleans.AgentHost.Fetcher;

/// <summary>How a fetched file is unpacked.</summary>
internal enum ArchiveKind
{
    None,
    Tar,
    Gzip,
    Zip,
}

/// <summary>The ending of a name says whether the file is an archive. Mesos 0.19 lacks <c>.tar</c> and <c>.gz</c>.</summary>
internal static class ArchiveNames
{
    private static readonly (string Ending, ArchiveKind Kind)[] Endings =
    [
        (".tar.gz", ArchiveKind.Tar),
        (".tgz", ArchiveKind.Tar),
        (".tar.bz2", ArchiveKind.Tar),
        (".tbz2", ArchiveKind.Tar),
        (".tar.xz", ArchiveKind.Tar),
        (".txz", ArchiveKind.Tar),
        (".tar", ArchiveKind.Tar),
        (".zip", ArchiveKind.Zip),
        (".gz", ArchiveKind.Gzip),
    ];

    public static ArchiveKind KindOf(string name)
    {
        foreach (var (ending, kind) in Endings)
        {
            if (name.EndsWith(ending, StringComparison.Ordinal))
            {
                return kind;
            }
        }

        return ArchiveKind.None;
    }
}
