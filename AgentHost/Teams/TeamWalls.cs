using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.FileTrees;
using MesosOrleans.Linux;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>Says what a team's task without an image may see of its machine.</summary>
/// <param name="workDirectory">The agent's.</param>
/// <param name="sharedPaths"><c>--shared_paths</c>.</param>
/// <param name="teams">Has the files that name a team's user.</param>
internal sealed class TeamWalls(string workDirectory, ImmutableArray<string> sharedPaths, TeamDirectory teams)
{
    /// <summary>Returns null for a task that is no team's.</summary>
    public LaunchWalls? Of(ContainerSpec spec, UserAccount? account)
    {
        if (spec.Team is not { } team || account?.Team is not { } ids) return null;

        var walls = new LaunchWalls { AccountFiles = team.IsOfCluster ? [.. teams.AccountFilesOf(team)] : [], OomScore = OomScoreOf(spec) };

        // The steps of a volume operation share files, and its repository may be anywhere.
        if (spec.Setup?.Helper is not null) return walls with { UserNamespace = account.KeepsOwners ? ids : null };

        var kept = OwnPathsOf(spec).Concat(sharedPaths).Where(Directory.Exists).Distinct().ToImmutableArray();

        // The volume of a MOUNT disk is the disk's root.
        var own = WritableVolumesOf(spec).Concat(spec.KeptPaths).Select(Volumes.Mounts.RealPath);
        var disks = new DiskRootsFile(workDirectory).Read().Where(Directory.Exists).Except(own);
        return walls with
        {
            Kept = kept,
            Hidden = [workDirectory, .. disks],
            Borrowed = [.. ShareVolumes(spec, ids)],
            Parent = spec.ParentProcess,
        };
    }

    private static int? OomScoreOf(ContainerSpec spec) => spec.Limits.Mem > ResourceLimits.Request(spec.Resources, "mem")
        ? CgroupMemory.OomScore(
            (long)CgroupMemory.Limit(spec.Resources.Milli("mem")), spec.TeamCgroup?.MemoryCeiling ?? Launcher.Native.MachineMemory())
        : null;

    /// <summary>The link to a read-only volume is a mount, and the volume's own path stays hidden.</summary>
    private static IEnumerable<string> WritableVolumesOf(ContainerSpec spec) =>
        spec.PersistentVolumes.Select(volume => new FileInfo(volume.HostPath!).LinkTarget).OfType<string>();

    private IEnumerable<string> OwnPathsOf(ContainerSpec spec)
    {
        // The sandboxes of nested containers lie beside their executor's.
        var sandbox = spec.HasExecutor ? Path.GetDirectoryName(spec.Directory)! : spec.Directory;
        var runsOurPrograms = spec.HasExecutor || spec.Parent is not null;
        string[] programs = runsOurPrograms ? [Path.TrimEndingDirectorySeparator(AppContext.BaseDirectory)] : [];
        return [sandbox, .. AttachmentFoldersOf(spec), .. WritableVolumesOf(spec), .. programs, .. spec.KeptPaths];
    }

    private IEnumerable<string> AttachmentFoldersOf(ContainerSpec spec)
    {
        string[] roots = [VolumeLink.Root(workDirectory), VolumeLink.SharedRoot(workDirectory), VolumeLink.ExternalRoot(workDirectory)];
        return roots.Select(root => Path.Combine(root, spec.Id.Value));
    }

    private IEnumerable<(uint UserId, uint GroupId, string Path)> ShareVolumes(ContainerSpec spec, TeamIds ids)
    {
        // These only keep a volume for the tasks that use it.
        if (spec.RunsGroups || spec.Setup is { IsHolder: true }) return [];

        SharedOwners.ClaimMounts(spec, new(workDirectory), ids);
        var volumes = AttachmentFoldersOf(spec).Where(Directory.Exists).SelectMany(Directory.GetFileSystemEntries);
        return volumes.SelectMany(volume => SharedOwners.FindBorrowed(volume, isOfProject: spec.Setup is { Mounts.IsEmpty: false }, ids));
    }
}
