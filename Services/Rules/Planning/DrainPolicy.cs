using System.Collections.Immutable;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>How a service leaves a machine.</summary>
internal static class DrainPolicy
{
    /// <summary>A replacement that has found no room for this long is not waited for, if the budget allows.</summary>
    public static readonly TimeSpan PlacementTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Forbids the masters to evict a healthy copy, because the scheduler moves it and keeps the service's budget.</summary>
    public static ImmutableArray<Label> TaskLabels(ServiceDefinition service) =>
    [
        .. service.Task.Labels.Where(label => !DisruptionLabels.IsOne(label)),
        new(DisruptionLabels.GroupKey, service.Id), new(DisruptionLabels.MaxUnavailableKey, "0"),
    ];

    public static string? Validate(ServiceDefinition service) =>
        service.Task.Labels.FirstOrDefault(label => label.Key is DisruptionLabels.GroupKey or DisruptionLabels.SizeKey) is { } label
            ? $"Remove the label {label.Key}, because each service is a disruption group of its own."
        : Budget(service, 1) is null ? $"The label {DisruptionLabels.MaxUnavailableKey} must be a whole number or a percentage."
        : null;

    /// <summary>A copy with volumes cannot move, and the strategy 0 / 0 says that no extra copy may ever run.</summary>
    public static bool StopsFirst(ServiceDefinition service) =>
        service.HasData || service.Update is { MinimumHealthCapacity: 0, MaximumOverCapacity: 0 };

    public static RolloutLimits Apply(RolloutLimits limits, ServiceDefinition service, bool hasNoRoom)
    {
        var keep = limits.Wanted - (hasNoRoom || StopsFirst(service) ? Budget(service, limits.Wanted) ?? 0 : 0);
        return (StopsFirst(service) ? limits : limits.WithSpare()) with { DrainKeep = keep };
    }

    public static int? Budget(ServiceDefinition service, int wanted) =>
        service.Task.Labels.LastOrDefault(label => label.Key == DisruptionLabels.MaxUnavailableKey) is not { Value: not null } budget
            ? wanted > 1 || StopsFirst(service) ? 1 : 0
            : DisruptionLabels.Read([budget]) is { Error: null } labels ? labels.MaxUnavailable.Of(wanted) : null;
}
