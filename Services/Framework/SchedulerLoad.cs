using System.Collections.Immutable;

namespace MesosOrleans.Services;

/// <summary>What the scheduler's last turn found, for the metrics.</summary>
internal sealed record SchedulerLoad(
    int WaitingRequests = 0, TimeSpan TurnTime = default, int DeferredSteps = 0, ImmutableDictionary<SharedPool, long>? Used = null);
