using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Fetcher.Archives;

/// <summary>Unpacks a tar stream into a sandbox, as GNU tar does.</summary>
internal static class TarExtractor
{
    public static void Extract(Stream archive, SandboxTreeStore target)
    {
        foreach (var member in new TarArchive(archive).Read())
        {
            var path = ArchivePath.Parse(member.Name);
            switch (member.Kind)
            {
                case TarKind.Directory:
                    target.AddDirectory(path, member.Mode, member.Modified, replacesFile: true);
                    break;
                case TarKind.File:
                    target.AddFile(path, member.Mode, member.Modified, member.CopyTo);
                    break;
                case TarKind.HardLink:
                    target.AddHardLink(path, ArchivePath.Parse(member.LinkTarget));
                    break;
                case TarKind.SymbolicLink:
                    target.AddLink(path, member.LinkTarget, member.Modified);
                    break;
                case TarKind.Pipe:
                    target.AddPipe(path, member.Mode, member.Modified);
                    break;
                default:
                    throw new FetchException(
                        $"'{member.Name}' in it is neither file, directory, link nor named pipe; pack the archive without it");
            }
        }
    }
}
