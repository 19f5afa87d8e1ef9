using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Fetcher;

/// <summary>
/// Copies files of this machine. Better on purpose: Mesos copies as the slave's user, so that a task fetches <c>/etc/shadow</c>; here a file is
/// read as the user that the task runs as, unless the operator has published it in <c>--frameworks_home</c>.
/// </summary>
internal static class LocalFileClient
{
    private const UnixFileMode Permissions = (UnixFileMode)0x1FF; // rwxrwxrwx
    private const int CopyBuffer = 128 << 10;

    /// <exception cref="FetchException">It is no file that can be read.</exception>
    public static async Task Copy(
        FetchSource.LocalFile source, string target, UserAccount? account, FetchBudget budget, CancellationToken cancel)
    {
        try
        {
            await using var from = account is null || source.IsPublished ? Open(source.Path) : OpenAs(account, source.Path);
            await using var to = new FileStream(target, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0);
            var buffer = new byte[CopyBuffer];
            for (int count; (count = await from.ReadAsync(buffer, cancel)) > 0;)
            {
                budget.Take(count);
                await to.WriteAsync(buffer.AsMemory(0, count), cancel);
            }

            File.SetUnixFileMode(target, File.GetUnixFileMode(from.SafeFileHandle) & Permissions);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new FetchException($"it cannot be copied: {e.Message}", e);
        }
    }

    private static FileStream Open(string path)
    {
        var status = FileStatusStore.Behind(path) ?? throw new FetchException("there is no such file");
        if (status.Kind != FileKind.File)
        {
            throw new FetchException(
                $"expected a regular file, got a {(status.Kind == FileKind.Directory ? "directory" : "device or pipe")}");
        }

        return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
    }

    /// <summary>Root's answer would tell which names exist in a directory that the user may not enter.</summary>
    private static FileStream OpenAs(UserAccount account, string path)
    {
        var user = new FileCredentials(account.UserId, account.GroupId, [.. account.Groups]);
        try
        {
            using var root = PathHandle.OpenDirectory("/");
            using var file = user.Run(() => root.Resolve(path));

            // The fetcher runs outside a team's walls.
            if (!user.IsRoot && MountPaths.IsBelow(file.RealPath, "/proc"))
                throw new FetchException("only root's task can fetch from /proc");

            return user.Run(() => Open(file.ProcPath));
        }
        catch (IOException e) when (e.HResult == PathHandle.NotFound)
        {
            throw new FetchException("there is no such file", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var reason = e is IOException ? e.Message : "permission denied";
            throw new FetchException($"the user '{account.Name}' cannot read it: {reason}", e);
        }
    }
}
