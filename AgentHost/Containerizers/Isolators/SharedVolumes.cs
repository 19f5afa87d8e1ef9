using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Containerizers.Isolators;

/// <summary>What the volumes of a container mean for <c>filesystem/shared</c>.</summary>
internal static class SharedVolumes
{
    /// <summary>Returns the mounts in the order in which they must be made.</summary>
    /// <param name="container">Null for no volumes.</param>
    /// <param name="sandbox">Full path; relative paths lie there.</param>
    /// <exception cref="IsolatorException">A volume cannot be given; the message names it.</exception>
    public static ImmutableArray<BindMount> Of(ContainerInfo? container, string sandbox)
    {
        if (container is null) return [];

        var mounts = ImmutableArray.CreateBuilder<BindMount>(container.Volumes.Length);
        List<string> covered = [];
        foreach (var volume in container.Volumes.OrderBy(volume => MountPaths.DepthOf(Path.Combine(sandbox, volume.ContainerPath))))
        {
            var source = volume.SourcePath ?? throw Bad(volume, "needs a host_path");
            if (Leaves(source, sandbox) || Leaves(volume.ContainerPath, sandbox)) throw Bad(volume, "leaves the sandbox");

            var target = MountPaths.Normalize(volume.ContainerPath, sandbox);
            mounts.Add(new BindMount(source, volume.ContainerPath)
            {
                IsReadOnly = volume.Mode == VolumeMode.Ro,
                IsNested = covered.Exists(outer => MountPaths.IsBelow(target, outer)),
            });
            covered.Add(target);
        }

        return mounts.MoveToImmutable();
    }

    private static bool Leaves(string path, string sandbox) =>
        !Path.IsPathRooted(path) && !MountPaths.IsBelow(MountPaths.Normalize(path, sandbox) + "/.", sandbox);

    private static IsolatorException Bad(Volume volume, string why) =>
        new($"the volume with container_path '{volume.ContainerPath}' and host_path '{volume.SourcePath}' {why}");
}
