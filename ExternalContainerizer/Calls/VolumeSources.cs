using System.Collections.Immutable;
using MesosOrleans.ExternalContainerizer.Oci;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Calls;

/// <summary>
/// Opens the paths of a plan with the rights of its user, for either backend. Root's paths in the sandbox are opened too, because an
/// earlier container with a weaker <c>USER</c> may have left links in a persistent volume.
/// </summary>
internal sealed class VolumeSources(ContainerPlan plan, FileCredentials user, MountStaging staging, Settings settings) : IDisposable
{
    private readonly List<PathHandle> _handles = [];

    private bool HasVolumesOfEngine => !plan.Docker.Volumes.IsEmpty || !plan.Docker.VolumesFrom.IsEmpty;

    /// <summary>Returns the plan with paths that no user can redirect.</summary>
    /// <exception cref="ContainerizerException">The user cannot open one of them.</exception>
    public ContainerPlan Open()
    {
        var sandbox = Keep(PathHandle.OpenDirectory(plan.Directory));
        var opened = plan.Volumes.Select(volume => About(volume, () => new Opened(volume, OpenSource(sandbox, volume)))).ToList();
        opened = opened.ConvertAll(one => one with { Volume = one.Volume with { Target = FollowLinks(one, opened) } });
        if (opened.CountBy(one => one.Volume.Target).FirstOrDefault(count => count.Value > 1).Key is { } twice)
            throw new ContainerizerException($"two volumes lead to '{twice}': give each a path of its own");

        // In a user namespace, the runtime and its hooks have only the team's rights.
        if (!user.IsRoot && plan.Ids is null)
        {
            RefuseBesideHooks(sandbox, opened);
            CreateMountPoints(opened);
        }

        ImmutableArray<VolumeMount> volumes = [.. opened.Select(one => About(one.Volume, () => Pin(one)))];
        var image = OpenImage(sandbox);
        var seesMachine = image.IsRootFilesystem || opened.Exists(one => IsOutside(sandbox, one.Source)) || HasVolumesOfEngine;
        return plan with { Volumes = volumes, Image = image, EntersDirectoryAsUser = plan.GainsNoPrivileges && seesMachine };
    }

    public void Dispose() => _handles.ForEach(handle => handle.Dispose());

    private static T About<T>(VolumeMount volume, Func<T> step) => About($"volume {volume.Source ?? volume.Target}", step);

    private static T About<T>(string subject, Func<T> step)
    {
        try
        {
            return step();
        }
        catch (IOException e)
        {
            throw new ContainerizerException($"{subject}: {e.Message}", e);
        }
    }

    private static Opened? Enclosing(string target, IEnumerable<Opened> volumes) =>
        volumes.Where(one => MountPaths.IsBelow(target, one.Target)).MaxBy(one => one.Target.Length);

    private static bool IsOutside(PathHandle sandbox, PathHandle? source) =>
        source is { IsDirectory: true } && source != sandbox && !MountPaths.IsBelow(source.RealPath, sandbox.RealPath);

    private static bool HasMountsBelow(string path) =>
        MountTable.Read().Exists(mount => MountPaths.IsBelow(mount.Point, MountPaths.Normalize(path, "/")));

    private PathHandle Keep(PathHandle handle)
    {
        _handles.Add(handle);
        return handle;
    }

    private string? InSandbox(string path) =>
        path.StartsWith(plan.Directory + "/", StringComparison.Ordinal) ? path[plan.Directory.Length..].TrimStart('/') : null;

    /// <summary>Returns null for a source that the backend may be given as it is.</summary>
    private PathHandle? OpenSource(PathHandle sandbox, VolumeMount volume)
    {
        if (volume.Source is not { } source || volume.IsOfAgent) return null;
        if (source == plan.Directory) return sandbox;

        var relative = InSandbox(source);
        if (relative is not null && MountPaths.StaysInSandbox(relative)) return OpenInSandbox(sandbox, relative);

        // A runtime makes only the top mount read-only.
        var needsHandle = !user.IsRoot || (volume.IsReadOnly && HasMountsBelow(source));
        if (!needsHandle) return null;

        var opened = Keep(user.Run(() => sandbox.Resolve(relative ?? source)));
        if (plan.Request.IsOfTeam && !IsAttachment(source)) RefuseBehindWalls(sandbox, opened.RealPath);
        return opened;
    }

    /// <summary>Whether it is one of the links and mounts that the agent has made for this container.</summary>
    private bool IsAttachment(string source)
    {
        var work = settings.WorkDirectory;
        string[] roots = [VolumeLink.Root(work), VolumeLink.SharedRoot(work), VolumeLink.ExternalRoot(work)];
        return Array.Exists(roots, root => Path.GetDirectoryName(source) == Path.Combine(root, plan.Id))
            && Path.GetFileName(source) != "..";
    }

    /// <summary>Such a path would show the machine's processes, or give a second way to a volume that the task may only read.</summary>
    private void RefuseBehindWalls(PathHandle sandbox, string path)
    {
        if (MountPaths.IsBelow(path, sandbox.RealPath)) return;

        if (Overlaps(path, ["/proc", .. AgentDirectories()]))
            throw new IOException("a team's task cannot mount /proc, the agent's sandboxes or volumes, or a directory that has them");
    }

    private static bool Overlaps(string path, string[] others) =>
        path == "/" || Array.Exists(others, other => path == other || MountPaths.IsBelow(other, path) || MountPaths.IsBelow(path, other));

    private string[] AgentDirectories()
    {
        using var work = PathHandle.OpenDirectory(settings.WorkDirectory);
        return [Path.Combine(work.RealPath, "volumes"), Path.Combine(work.RealPath, "slaves"), .. new DiskRootsFile(work.RealPath).Read()];
    }

    /// <summary>Creates what is missing. A link may lead only into the sandbox or one of the task's persistent volumes.</summary>
    private PathHandle OpenInSandbox(PathHandle sandbox, string path)
    {
        var links = Path.Combine(VolumeLink.Root(settings.WorkDirectory), plan.Id);
        var persistent = plan.Volumes.Select(volume => volume.Source).Where(source => Path.GetDirectoryName(source) == links);
        string[] homes = [sandbox.RealPath, .. persistent.Select(link => Keep(sandbox.Resolve(link!)).RealPath)];

        var current = sandbox;
        foreach (var name in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            var above = current;
            var missing = above.ReadLink(name) is null ? MissingPath.CreateDirectory : MissingPath.Fail;
            current = Keep(RightsIn(above).Run(() => above.Resolve(name, missing)));

            var real = current.RealPath;
            if (!Array.Exists(homes, home => real == home || MountPaths.IsBelow(real, home)))
                throw new IOException($"'{name}' is a link that leaves the sandbox and its volumes; remove it, or give a full host_path");
        }

        return current;
    }

    /// <summary>A team's container may have given a directory to one of its own users.</summary>
    private FileCredentials RightsIn(PathHandle directory) =>
        plan.Ids is { } ids && Host.FileOwner.Of(directory.ProcPath) is var owner && owner.Uid != user.UserId && ids.Owns(owner.Uid)
            ? user with { UserId = owner.Uid }
            : user;

    /// <summary>A mount point behind a link, such as that of a persistent volume, must be ordered by where it really lies.</summary>
    private string FollowLinks(Opened volume, List<Opened> all)
    {
        return user.Run(() => RootPath.Of("", volume.Target, LinkAt, followsLast: true)) ?? "/";

        string? LinkAt(string path) => Enclosing(path, all.Where(other => other != volume)) is { Source: { } source } outer
            ? source.ReadLink(Path.GetRelativePath(outer.Target, path))
            : null;
    }

    /// <summary>A GPU's hooks run as root in the container's files, and would write their cache of libraries into such a volume.</summary>
    private void RefuseBesideHooks(PathHandle sandbox, List<Opened> volumes)
    {
        if (plan.Devices.Hooks.IsEmpty || settings.ChosenBackend == BackendKind.Docker) return;

        foreach (var (volume, source) in volumes)
        {
            if (volume.IsReadOnly || source is null || source == sandbox || MountPaths.IsBelow(source.RealPath, sandbox.RealPath)) continue;

            if (Host.FileOwner.Of(source.ProcPath).Uid != user.UserId)
                throw new ContainerizerException($"volume {volume.Source}: a task with a GPU needs mode RO for it, or must own it");
        }
    }

    /// <summary>The runtime would create them as root, also in a directory of the machine that the user may not write to.</summary>
    private void CreateMountPoints(List<Opened> volumes)
    {
        var directories = plan.Tmpfs.Keys.Append(plan.WorkingDirectory).OfType<string>();
        foreach (var path in directories) CreateMountPoint(MountPaths.Normalize(path, "/"), MissingPath.CreateDirectory, volumes);

        foreach (var volume in volumes)
        {
            var kind = volume.Source is { IsDirectory: false } ? MissingPath.CreateFile : MissingPath.CreateDirectory;
            CreateMountPoint(volume.Target, kind, volumes);
        }
    }

    private void CreateMountPoint(string target, MissingPath kind, List<Opened> volumes)
    {
        if (Enclosing(target, volumes) is not { Source: { } source, Volume.IsReadOnly: false } outer) return;

        var relative = Path.GetRelativePath(outer.Target, target);
        Keep(About($"the mount point {target}", () => user.Run(() => source.Resolve(relative, kind))));
    }

    private VolumeMount Pin(Opened one)
    {
        if (one.Source is not { } source || one.Volume.Source == plan.Directory) return one.Volume;

        // Root's containers must also run under an engine that does not see the agent's mounts.
        var isForEngine = user.IsRoot && settings.ChosenBackend == BackendKind.Docker;
        if (!Environment.IsPrivilegedProcess || (isForEngine && InSandbox(one.Volume.Source!) is not null))
            return one.Volume with { Source = source.RealPath };

        return one.Volume with { Source = staging.Add(source, one.Volume.IsReadOnly ? MountCalls.ReadOnly : 0), IsStaged = true };
    }

    /// <summary>A directory is an image only for a user who can enter it, unless the operator provides it.</summary>
    private ImageName OpenImage(PathHandle sandbox)
    {
        var isOperators = plan.Image.Text == settings.DefaultImage;
        if (plan.Image.Path is not { } path || settings.ChosenBackend == BackendKind.Docker) return plan.Image;
        if (user.IsRoot || isOperators) return plan.Image;

        return About($"image {path}", () =>
        {
            // The dot makes the directory's own mode count, which an overlay would hide.
            var folder = Keep(user.Run(() => sandbox.Resolve((InSandbox(path) ?? path) + "/.")));

            // Root reads the files of a layout, so they must not be links to another user's.
            var isLayout = File.Exists(folder.ProcPath + "/index.json");
            if (!isLayout) CheckRootFilesystem(sandbox, folder);

            var staged = staging.Add(folder, isLayout ? MountCalls.NoLinks : 0);
            return plan.Image with { Path = staged, IsRootFilesystem = !isLayout, Supplier = user.UserId };
        });
    }

    /// <summary>An overlay lets all list its top, and keeps the rights that it has first seen, also those of a new volume.</summary>
    private void CheckRootFilesystem(PathHandle sandbox, PathHandle folder)
    {
        if (plan.Ids is not null) throw new IOException("it has lost its index.json");

        var path = folder.RealPath;
        if (Overlaps(path, AgentDirectories()) && !MountPaths.IsBelow(path, sandbox.RealPath))
            throw new IOException("it overlaps the agent's sandboxes or volumes: put the image into the sandbox or a directory of its own");

        user.Run(() => DirectoryHandle.Open(folder.ProcPath)).Dispose();
    }

    private sealed record Opened(VolumeMount Volume, PathHandle? Source)
    {
        public string Target => MountPaths.Normalize(Volume.Target, "/");
    }
}
