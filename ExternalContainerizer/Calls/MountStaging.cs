using System.Globalization;
using MesosOrleans.FileTrees;

namespace MesosOrleans.ExternalContainerizer.Calls;

/// <summary>
/// Runtimes and engines take paths, which a user could redirect after they were checked. So each opened source is mounted at a path that
/// only root can change, <c>containerizer/mounts/CONTAINER/N</c>, until the container has started and has its own copy of the mount.
/// <para>These paths lie in a tmpfs. An engine that does not see it fails, and does not mount an empty directory instead.</para>
/// </summary>
internal sealed class MountStaging(string workDirectory, string containerId) : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly string _folder = Path.Combine(RootOf(workDirectory), containerId);
    private int _count;

    /// <summary>Removes what interrupted launches have left.</summary>
    public static void RemoveAll(string workDirectory)
    {
        if (!Directory.Exists(RootOf(workDirectory))) return;

        foreach (var folder in Directory.GetDirectories(RootOf(workDirectory)))
            new MountStaging(workDirectory, Path.GetFileName(folder)).Dispose();
    }

    /// <summary>Returns the path at which the source can be found.</summary>
    /// <param name="source">A file or a directory.</param>
    /// <param name="attributes">Restrictions of <see cref="MountCalls"/>, which apply as far as the kernel knows them.</param>
    public string Add(PathHandle source, ulong attributes)
    {
        if (_count == 0) Create();

        var name = _count.ToString(CultureInfo.InvariantCulture);
        _count++;
        using var folder = PathHandle.OpenDirectory(_folder);
        using (var place = folder.Resolve(name, source.IsDirectory ? MissingPath.CreateDirectory : MissingPath.CreateFile))
        {
            MountCalls.Bind(source, place);
        }

        var path = Path.Combine(_folder, name);
        MountCalls.StopPropagation(path);
        using var mounted = folder.Resolve(name);
        var isRestricted = attributes == 0 || MountCalls.TryRestrict(mounted, attributes);
        if (!isRestricted && attributes == MountCalls.NoLinks)
            throw new IOException("this kernel cannot keep root from following links in it: put it into --images, or use Linux 5.14");

        return path;
    }

    /// <summary>Returns a new directory, on which the caller can mount.</summary>
    public string AddDirectory()
    {
        if (_count == 0) Create();

        var path = Path.Combine(_folder, _count.ToString(CultureInfo.InvariantCulture));
        _count++;
        return Directory.CreateDirectory(path).FullName;
    }

    /// <summary>Never deletes more than an empty directory, so a mount that stays loses no data (invariant 9).</summary>
    public void Dispose()
    {
        if (!Directory.Exists(_folder)) return;

        MountCalls.Unmount(_folder);
        try
        {
            Directory.Delete(_folder);
        }
        catch (IOException)
        {
            // Another call was faster, or the next recovery tries again.
        }
    }

    private static string RootOf(string workDirectory) => Path.Combine(workDirectory, "containerizer", "mounts");

    private void Create()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(RootOf(workDirectory))!);
        Directory.CreateDirectory(RootOf(workDirectory), OwnerOnly);
        Directory.CreateDirectory(_folder, OwnerOnly);
        MountCalls.MountTmpfs(_folder, "mode=700,size=64k");
    }
}
