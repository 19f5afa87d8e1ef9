using MesosOrleans.Frameworks;
using MesosOrleans.Services;
using MesosOrleans.Slaves;
using MesosOrleans.Values;

namespace MesosOrleans.Silo.Services;

/// <summary>Says which copy owns each volume that the service scheduler has made.</summary>
internal sealed class VolumeOwners(ServicesView view)
{
    private readonly ILookup<string?, ServiceTask> _copies = view.Services
        .SelectMany(service => service.Tasks.Concat(service.Stopping).Concat(service.Reserved)).ToLookup(string? (copy) => copy.InstanceId);

    private readonly ILookup<string?, ServiceTask> _replaced =
        view.Services.SelectMany(service => service.Replaced).ToLookup(string? (copy) => copy.InstanceId);

    private readonly HashSet<(string Service, int Number)> _disputed =
        [.. view.Services.SelectMany(service => service.Disputed, (service, number) => (service.Definition.Id, number))];

    public static bool IsOfScheduler(Resource resource) => resource.Disk?.Persistence?.Principal == HostedFramework.Principal;

    /// <summary>Returns null if there are no such volumes, or if the scheduler does not answer and so the owners are unknown.</summary>
    public static async Task<VolumeOwners?> Read(IGrainFactory grains, IEnumerable<SlaveView> agents) =>
        agents.Any(agent => agent.Total.Volumes.List.Any(IsOfScheduler)) ? await Read(grains) : null;

    public static async Task<VolumeOwners?> Read(IGrainFactory grains)
    {
        try
        {
            return new(await grains.Services().ReadAll());
        }
        catch (Exception e) when (e is ServicesUnavailableException or TimeoutException or OrleansException)
        {
            return null;
        }
    }

    public ServiceTask? Find(Resource volume) => _copies[VolumeMatcher.OwnerOf(volume)].FirstOrDefault() ?? FindReplaced(volume);

    /// <summary>Returns null unless the volume's copy has gone on with another.</summary>
    public ServiceTask? FindReplaced(Resource volume) => _replaced[VolumeMatcher.OwnerOf(volume)].FirstOrDefault();

    /// <summary>Whether the volume's copy waits for a person's choice between this volume and another.</summary>
    public bool IsDisputed(Resource volume) => _copies[VolumeMatcher.OwnerOf(volume)]
        .Any(copy => _disputed.Contains((copy.ServiceId, copy.Index ?? 0)));

    public ServiceDefinition? ServiceOf(Resource entry) =>
        Find(entry) is { } copy ? view.Services.First(service => service.Definition.Id == copy.ServiceId).Definition : null;
}
