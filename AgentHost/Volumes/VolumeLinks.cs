using System.Security.Cryptography;
using System.Text;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Volumes;

/// <summary>
/// Makes volumes appear in sandboxes. A sandbox holds only a symbolic link, so deleting it can never delete a volume's data (invariant 9).
/// That link leads to <c>volumes/links/CONTAINER/NAME</c>, which is a second link or a read-only mount. A container with an image has the
/// volume mounted at that path. The sandbox belongs to the task, so no link in it is followed.
/// </summary>
internal sealed class VolumeLinks(string workDirectory)
{
    private readonly string _root = VolumeLink.Root(workDirectory);

    /// <summary>True if a name in a sandbox leads to a volume.</summary>
    public static bool IsLink(DirectoryHandle directory, RawName name) =>
        directory.ReadLink(name) is ['/', ..] target && target.Contains(VolumeLink.Root("/") + "/", StringComparison.Ordinal);

    /// <summary>Checks that links which were added to a running container work inside it.</summary>
    /// <exception cref="VolumeException">One does not.</exception>
    public static void VerifyVisible(IEnumerable<Volume> links, IContainer container)
    {
        if (links.Any(link => container.Pid is not { } pid || !IsVisible(link, pid)))
        {
            throw new VolumeException("its executor already runs with mounts of its own, to which a persistent volume cannot be added; "
                + "put the volume into the executor's resources, or use a new executor");
        }
    }

    /// <summary>Returns the path that the sandbox's link leads to.</summary>
    public string Add(SandboxPath sandbox, VolumeUse use, UserAccount? user, bool takesOwnership)
    {
        if (!Directory.Exists(use.Directory))
        {
            throw new IOException($"its directory {use.Directory} is missing; mount its disk, or destroy the volume");
        }

        var names = use.Place.Split('/');
        if (names.Any(name => name is "" or ".." || name.Contains('\0', StringComparison.Ordinal))
            || names[0] is SandboxPath.OutputName or SandboxPath.ErrorsName)
        {
            throw new IOException("container_path must be a relative path inside the sandbox, and not stdout or stderr");
        }

        var link = PathOf(sandbox, use) + VolumeLink.SuffixOf(takesOwnership, takesFiles: !use.IsShared);
        Hosting.PrivateDirectory.CreatePassable(Path.GetDirectoryName(link)!);
        using var parent = OpenParent(sandbox, names, creates: true, user);
        var last = RawName.Of(names[^1]);
        if (parent is null || parent.Contains(last))
        {
            throw new IOException("a file or another volume is in the way; choose another container_path");
        }

        if (use.IsReadOnly) Mounts.BindReadOnly(use.Directory, link);
        else File.CreateSymbolicLink(link, use.Directory);
        parent.CreateLink(last, RawName.Of(link));

        // The users of a shared volume keep their own files. VolumeAttachments hands any other volume over.
        if (takesOwnership && use.IsShared && user?.MayKeep(use.Directory) == false)
            UserAccountClient.Give(Mounts.RealPath(use.Directory), user);

        return link;
    }

    public void Remove(SandboxPath sandbox, VolumeUse use)
    {
        var link = PathOf(sandbox, use);
        var ofContainer = Path.GetDirectoryName(link)!;
        Sweep(ofContainer, path => path.StartsWith(link, StringComparison.Ordinal));
        var names = use.Place.Split('/');
        using var parent = Directory.Exists(sandbox.Directory) ? OpenParent(sandbox, names, creates: false, null) : null;
        if (parent?.ReadLink(RawName.Of(names[^1]))?.StartsWith(link, StringComparison.Ordinal) == true)
        {
            parent.TryUnlink(RawName.Of(names[^1]));
        }
    }

    /// <summary>Removes the links and mounts that a former agent process left of tasks that are gone.</summary>
    public void RemoveAllBut(IEnumerable<(SandboxPath Sandbox, VolumeUse Use)> live)
    {
        var kept = live.Select(one => PathOf(one.Sandbox, one.Use))
            .SelectMany(link => new[] { link, link + VolumeLink.OwnerSuffix, link + VolumeLink.SoleOwnerSuffix }).ToHashSet();
        foreach (var ofContainer in Directory.Exists(_root) ? Directory.GetDirectories(_root) : [])
        {
            Sweep(ofContainer, path => !kept.Contains(path));
        }
    }

    /// <summary>A team's executor sees only the volumes that it had at its start.</summary>
    private static bool IsVisible(Volume link, int pid) => link.Mode == VolumeMode.Ro
        ? Mounts.IsMountPoint(link.HostPath!, pid)
        : !Environment.IsPrivilegedProcess || Directory.Exists($"/proc/{pid}/root{Mounts.RealPath(link.HostPath!)}");

    private static void Sweep(string directory, Func<string, bool> isObsolete)
    {
        if (!Directory.Exists(directory)) return;
        var paths = Directory.GetFileSystemEntries(directory);
        foreach (var path in paths.Where(isObsolete)) Mounts.Remove(path);
        if (paths.All(isObsolete)) Directory.Delete(directory);
    }

    private static DirectoryHandle? OpenParent(SandboxPath sandbox, string[] names, bool creates, UserAccount? user)
    {
        var current = DirectoryHandle.Open(sandbox.Directory);
        foreach (var name in names[..^1].Select(RawName.Of))
        {
            using var above = current;
            var isNew = creates && above.TryCreateDirectory(name);
            if (above.OpenDirectory(name) is not { } next) return null;
            current = next;
            if (isNew && user is not null) current.SetOwner(RawName.Of("."), user.UserId, user.GroupId);
        }

        return current;
    }

    // A restarted agent computes the same name, so the links need no checkpoint.
    private string PathOf(SandboxPath sandbox, VolumeUse use)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{use.Directory}\0{use.Place}\0{use.IsReadOnly}"));
        return Path.Combine(_root, sandbox.Container.Value, Convert.ToHexStringLower(hash, 0, 12));
    }
}
