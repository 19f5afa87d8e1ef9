using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Fetcher;

/// <summary>
/// Closes a sandbox to its user while root writes there. An external containerizer gets a sandbox that is the user's already, and another
/// task of that user could replace a download with a link. The fetcher gives the sandbox back itself, and this restores its mode.
/// </summary>
internal sealed class ReclaimedDirectory : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly DirectoryHandle _directory;
    private readonly UnixFileMode _mode;

    public ReclaimedDirectory(string path)
    {
        _directory = DirectoryHandle.Open(path);
        if (Environment.IsPrivilegedProcess) _directory.SetOwner(RawName.Of("."), 0, 0);

        _mode = File.GetUnixFileMode(_directory.ProcPath);
        _directory.SetMode(OwnerOnly);
    }

    public void Dispose()
    {
        _directory.SetMode(_mode);
        _directory.Dispose();
    }
}
