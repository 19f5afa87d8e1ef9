using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>Tells an agent what to prepare for a task. Names and volumes are those of the group at the time of the launch.</summary>
internal sealed class TaskSetups(ServiceTable table, string defaultUser)
{
    /// <summary>The container's router follows each of these services.</summary>
    private const int MaxPeers = 200;

    public GroupVolumes Volumes { get; } = new(table, defaultUser);

    public OwnerChanges OwnerChanges { get; } = new(table, defaultUser);

    public static bool WantsNames(Work work) => work.Task.GroupNames is not false && work.Group != Definitions.ServiceIds.Root
        && TaskNetworks.ModeOf(work.Task.Container) is DockerNetwork.Bridge or DockerNetwork.User;

    public TaskInfo AddTo(TaskInfo built, Work work, Placement placement)
    {
        OwnerChanges.Launched(work);
        var task = work.Task;
        var isHolder = table.Services.GetValueOrDefault(work.Id) is { } service && GroupVolumes.IsHolder(service.Definition);
        if (!task.NeedsSetup && !WantsNames(work) && !isHolder) return built;

        var setup = new TaskSetup
        {
            Files = task.Files,
            Templates = task.Templates,
            Secrets = [.. TemplateScope.SecretsIn(task)],
            Prefixes = [.. RelativeUses.ShortPrefixes(task)],
            Hosts = WantsNames(work) ? HostsOf(work) : null,
            Tunnel = task.Ports is [.., { IsTunnel: true }] ? new(work.Id, built.TaskId.Value, placement.HostPorts[^1]!.Value) : null,
            Mounts = [.. Volumes.MountsOf(work)],
            IsHolder = isHolder,
        };
        return setup is { IsRequired: false, Hosts: null, IsHolder: false } ? built : built with { Setup = setup };
    }

    private static string NameOf(string id) => id[(id.LastIndexOf('/') + 1)..];

    private GroupHosts? HostsOf(Work work)
    {
        var peers = table.ServicesIn(work.Group).Where(service => service.Id != work.Id && !GroupVolumes.IsHolder(service))
            .Where(service => Work.Of(service).HasSameOwner(work, defaultUser)).Take(MaxPeers).ToList();
        var isRequired = work.Task.GroupNames is true;
        if (peers is [] && !isRequired) return null;

        // A service's own name comes before any alias.
        var own = work.Task.Aliases.Prepend(NameOf(work.Id)).Distinct().ToList();
        var named = peers.Select(peer => new Label(NameOf(peer.Id), peer.Id)).ToList();
        own.RemoveAll(name => named.Exists(peer => peer.Key == name));
        var aliased = peers.SelectMany(peer => peer.Task.Aliases, (peer, alias) => new Label(alias, peer.Id));
        var others = named.Concat(aliased).ExceptBy(own.Append("localhost"), name => name.Key);
        return new([.. own], [.. others], isRequired);
    }
}
