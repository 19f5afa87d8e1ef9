using System.Collections.Immutable;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>A shared volume that gets the image's files at <paramref name="Target"/> while it is empty.</summary>
/// <param name="Directory">The volume on this machine. The agent chooses it.</param>
/// <param name="Target">Where the container mounts it.</param>
internal sealed record VolumeSeed(string Directory, string Target)
{
    public static ImmutableArray<VolumeSeed> Parse(string lines) =>
    [
        .. lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split('\t', 2))
            .Select(parts => new VolumeSeed(parts[0], parts[1])),
    ];
}
