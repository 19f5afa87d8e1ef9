using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.AgentHost.Secrets;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Nested;

/// <summary>
/// Gives a nested container directories of its parent's sandbox. Running tasks can change that sandbox, so the agent opens each directory
/// without following a link, and mounts what it has opened at <c>volumes/shared/CONTAINER/N</c>. No sandbox holds a mount, so deleting one
/// never reaches a persistent volume (invariant 9).
/// </summary>
internal sealed partial class ParentVolumes(ContainerSettings settings, ILogger<ParentVolumes> log)
{
    // The parent's sandbox keeps other users out, and the tasks within may each have another user.
    private const UnixFileMode ForAll = (UnixFileMode)0b111_111_111;

    private readonly string _root = VolumeLink.SharedRoot(settings.WorkDirectory);

    /// <summary>Call this while the container's sandbox is new. Returns its container without PARENT volumes.</summary>
    public ContainerInfo? Attach(NestedPlan plan, string parentSandbox)
    {
        var (spec, user) = (plan.Spec, ContainerUserClient.AccountOf(plan.Spec));
        if (spec.Container is not { } container) return null;
        var isShared = container.Volumes.ToLookup(volume => ContainerSupport.ParentPathOf(volume) is not null);
        if (!isShared[true].Any()) return container;
        var links = isShared[true].Concat(isShared[false].Where(volume => volume.Source?.File is not null))
            .Select(volume => volume.ContainerPath).Concat(plan.Volumes.Select(use => use.Place)).Where(path => !path.StartsWith('/'));
        if (!plan.HasImage && NestedRules.ValidateLinks([.. links]) is { } problem) throw new ContainerizerException(problem);

        List<Volume> volumes = [.. isShared[false]];
        var folder = Path.Combine(_root, spec.Id.Value);
        var hasFolder = false;
        foreach (var (index, volume) in isShared[true].Index())
        {
            var path = string.Join('/', ContainerSupport.ParentPathOf(volume)!.Split('/').Where(name => name is not ("" or ".")));
            var persistent = plan.ParentVolumes.FirstOrDefault(use => $"{path}/".StartsWith($"{use.Place}/", StringComparison.Ordinal));
            var isReadOnly = volume.Mode == VolumeMode.Ro || persistent?.IsReadOnly == true;
            var isLink = !plan.HasImage && !volume.ContainerPath.StartsWith('/');
            using var source = Open(parentSandbox, path, persistent, plan.FindParentAccount());
            if (persistent is not null && !plan.HasImage && user?.Team is { } ids) Teams.SharedOwners.Claim(source.ProcPath + "/.", ids);

            // A link is enough if it leads only where the user may go anyway, so an agent without root can run such a pod.
            // A team's container does not see its parent's sandbox.
            var target = Path.Combine(parentSandbox, path);
            if (!isLink || isReadOnly || spec.User != plan.ParentUser || spec.Team is not null)
            {
                if (!hasFolder) CreateFolder(folder, user);
                hasFolder = true;
                var mayChooseOwner = plan.ParentUser is null || MayChooseInTeam(plan, user, volume, source);
                var takesOwnership = persistent is { IsShared: false } && !isReadOnly && mayChooseOwner;
                target = $"{folder}/{index}{VolumeLink.SuffixOf(takesOwnership, takesFiles: IsPrivate(source))}";
                Mounts.BindAt(source.ProcPath, target, isReadOnly);
            }

            var mode = isReadOnly && plan.HasImage ? VolumeMode.Ro : VolumeMode.Rw;
            if (isLink) SecretFiles.Link(spec.Directory, volume.ContainerPath, target, user);
            else volumes.Add(new Volume { ContainerPath = volume.ContainerPath, HostPath = target, Mode = mode });
        }

        return container with { Volumes = [.. volumes], Raw = [] };
    }

    public void Detach(ContainerId container)
    {
        var folder = Path.Combine(_root, container.Value);
        try
        {
            if (!Directory.Exists(folder)) return;
            MountCalls.Unmount(folder);
            Directory.Delete(folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogLeft(log, folder, e.Message);
        }
    }

    public void DetachAllBut(IReadOnlySet<ContainerId> live)
    {
        var all = (Directory.Exists(_root) ? Directory.GetDirectories(_root) : []).Select(path => new ContainerId(Path.GetFileName(path)));
        foreach (var container in all.Where(one => !live.Contains(one))) Detach(container);
    }

    /// <summary>Puts a link to a nested container's sandbox at <c>DIRECTORY/NAME</c> in its parent's, if that place is free.</summary>
    public static void LinkSandbox(string parentSandbox, string place, SandboxPath child, UserAccount? owner)
    {
        using var sandbox = DirectoryHandle.Open(parentSandbox);
        var (folder, name) = (RawName.Of(Path.GetDirectoryName(place)!), RawName.Of(Path.GetFileName(place)));
        if (sandbox.TryCreateDirectory(folder) && owner is not null) sandbox.SetOwner(folder, owner.UserId, owner.GroupId);
        using var links = sandbox.OpenDirectory(folder);
        if (links?.TryUnlink(name) == true) links.CreateLink(name, RawName.Of($"../../{child.Container}"));
    }

    /// <summary>
    /// Root mounts below this folder, so the user may only pass through it. A new tmpfs has nothing of an earlier container of the same
    /// name in it, and takes an access control list whatever the disk's file system is.
    /// </summary>
    internal static void CreateFolder(string folder, UserAccount? user)
    {
        if (!Environment.IsPrivilegedProcess) throw new IOException("this volume needs an agent that may mount; run it as root");

        Hosting.PrivateDirectory.CreatePassable(Path.GetDirectoryName(folder)!);
        Directory.CreateDirectory(folder, SecretVault.Private);
        MountCalls.MountTmpfs(folder, "mode=700,size=64k");
        if (user is not null) AccessControlList.Admit(folder, user.UserId, AccessControlList.Search);
    }

    internal static DirectoryHandle Open(string parentSandbox, string path, VolumeUse? persistent, UserAccount? owner)
    {
        var top = DirectoryHandle.Open(persistent?.Directory ?? parentSandbox);
        var user = owner is null ? FileCredentials.Root : new FileCredentials(owner.UserId, owner.GroupId, [.. owner.Groups]);
        return user.Run(() => Descend(top, path, persistent));
    }

    /// <summary>
    /// Of several containers that write to a volume, none takes it from another's user. A new volume goes to the first that names a user.
    /// </summary>
    private static bool MayChooseInTeam(NestedPlan plan, UserAccount? user, Volume volume, DirectoryHandle source)
    {
        if (user is not { KeepsOwners: true } || plan.Spec.User != plan.ParentUser) return false;

        var writers = plan.Group.Where(task => task.Container?.Volumes.Any(IsWritten) == true).ToList();
        if (writers.Count <= 1) return true;
        if (FileStatusStore.Behind(source.ProcPath)?.UserId != user.UserId) return false;

        var first = writers.Find(task => task.Command is { } command && ContainerSupport.UserInImage(command) is not null);
        return first is null || first.TaskId.Value == plan.Record.Task;

        bool IsWritten(Volume one) =>
            one.Mode != VolumeMode.Ro && ContainerSupport.ParentPathOf(one) == ContainerSupport.ParentPathOf(volume);
    }

    /// <summary>Containers of several users can share only a directory that is open to them, and each must then keep its files.</summary>
    private static bool IsPrivate(DirectoryHandle directory) =>
        (FileStatusStore.Behind(directory.ProcPath)?.Mode & (UnixFileMode.GroupExecute | UnixFileMode.OtherExecute)) == UnixFileMode.None;

    private static DirectoryHandle Descend(DirectoryHandle current, string path, VolumeUse? persistent)
    {
        foreach (var name in path[(persistent?.Place.Length ?? 0)..].Split('/', StringSplitOptions.RemoveEmptyEntries).Select(RawName.Of))
        {
            using var above = current;
            if (persistent?.IsReadOnly == true && !above.Contains(name))
                throw new ContainerizerException($"the PARENT volume '{path}' is missing in a read-only volume: create it first");

            var isNew = persistent?.IsReadOnly != true && above.TryCreateDirectory(name);
            current = above.OpenDirectory(name) ?? throw new ContainerizerException(
                $"the PARENT volume '{path}' leads through '{name}', which is a link or a file: choose another path");
            if (isNew && persistent is null) current.SetMode(ForAll);
        }

        return current;
    }

    [LoggerMessage(7621, LogLevel.Warning, "The shared volumes in {Directory} cannot be removed: {Reason}")]
    private static partial void LogLeft(ILogger log, string directory, string reason);
}
