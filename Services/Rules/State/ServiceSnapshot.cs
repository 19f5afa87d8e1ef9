using System.Collections.Immutable;

namespace MesosOrleans.Services;

/// <summary>What readers see. The state and its events are published together, after they are stored.</summary>
internal sealed record ServiceSnapshot
{
    private const int EventsKept = 16_384, EventsPerRead = 1024;

    /// <summary>Events keep the definitions of deleted services in memory.</summary>
    private const long MaxEventBytes = 32 << 20;

    public string? FrameworkId { get; init; }

    public ImmutableSortedDictionary<string, (ServiceStatus Status, ImmutableArray<ServiceDefinition> Versions)> Services { get; init; } =
        ImmutableSortedDictionary.Create<string, (ServiceStatus, ImmutableArray<ServiceDefinition>)>(StringComparer.Ordinal);

    public ImmutableSortedDictionary<string, ServiceGroup> Groups { get; init; } =
        ImmutableSortedDictionary.Create<string, ServiceGroup>(StringComparer.Ordinal);

    public ImmutableDictionary<string, Deployment> Deployments { get; init; } = ImmutableDictionary<string, Deployment>.Empty;

    public DateTimeOffset Version { get; init; } = DateTimeOffset.UnixEpoch;

    /// <summary>It starts at a random number, so that a cursor of an earlier scheduler is not taken for one of this.</summary>
    public long Cursor { get; init; }

    public int EventCount => Events.Count;

    private long EventBytes { get; init; }

    private ImmutableList<ServiceEvent> Events { get; init; } = [];

    public ServiceSnapshot With(IReadOnlyCollection<ServiceEvent> events)
    {
        var (all, bytes, dropped) = (Events.AddRange(events), EventBytes + events.Sum(BytesOf), 0);
        while (all.Count - dropped > EventsKept || bytes > MaxEventBytes)
        {
            bytes -= BytesOf(all[dropped++]);
        }

        return this with { Events = all.RemoveRange(0, dropped), EventBytes = bytes, Cursor = Cursor + events.Count };

        static long BytesOf(ServiceEvent one) => one is { Task: null, Service: { } service } ? DefinitionSizes.Of(service) : 0;
    }

    public ServiceEvents EventsAfter(long cursor)
    {
        if (cursor > Cursor || cursor < Cursor - Events.Count)
        {
            return new() { Cursor = Cursor, Missed = true };
        }

        var behind = (int)(Cursor - cursor);
        var count = Math.Min(behind, EventsPerRead);
        return new() { Events = [.. Events.GetRange(Events.Count - behind, count)], Cursor = cursor + count };
    }

    public ServicesView View(string? id)
    {
        var only = id is null ? null : Services.GetValueOrDefault(id).Status;
        return new()
        {
            FrameworkId = FrameworkId,
            Services = id is null ? [.. Services.Values.Select(service => service.Status)] : only is null ? [] : [only],
            Groups = [.. Groups.Values],
            Deployments = id is null ? [.. Deployments.Values.Where(one => one.EndedAt is null).OrderBy(one => one.Version)]
                : only?.DeploymentId is { } deployment ? [Deployments[deployment]]
                : [],
            Version = Version,
            Cursor = Cursor,
        };
    }

    public ImmutableArray<Deployment> History(string? id) =>
    [
        .. Deployments.Values.Where(one => id is null || one.Actions.Any(action => action.ServiceId == id))
            .OrderByDescending(one => one.Version),
    ];
}
