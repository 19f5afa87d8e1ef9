using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Volumes;

/// <summary>
/// A task without an image reaches a volume through links with full paths. If its user cannot pass a directory on that way, it would run
/// and seem well, and none of its writes would arrive.
/// </summary>
internal static class VolumeReach
{
    /// <exception cref="ContainerizerException">The user cannot reach one of the volumes.</exception>
    public static void Demand(ImmutableArray<Volume> links, UserAccount account)
    {
        var rights = new FileCredentials(account.UserId, account.GroupId, [.. account.Groups]);
        foreach (var link in links.Select(volume => volume.HostPath!))
        {
            var data = Mounts.RealPath(link);
            if (rights.Run(() => FindClosedParent(link) ?? FindClosedParent(data)) is not { } closed) continue;

            throw new ContainerizerException(
                $"the user '{account.Name}' cannot pass {closed} to reach its volume; run 'chmod o+x {closed}' on the agent's machine");
        }
    }

    private static string? FindClosedParent(string path)
    {
        if (Path.GetDirectoryName(path) is not { } parent || FileStatusStore.Of(path) is not null) return null;
        return FindClosedParent(parent) ?? parent;
    }
}
