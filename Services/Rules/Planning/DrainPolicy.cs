using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>How a service leaves a machine.</summary>
internal static class DrainPolicy
{
    public const string BudgetLabel = "disruption_max_unavailable";
    public const string GroupLabel = "disruption_group", SizeLabel = "disruption_group_size";

    /// <summary>A replacement that has found no room for this long is not waited for, if the budget allows.</summary>
    public static readonly TimeSpan PlacementTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Forbids the masters to evict a healthy copy, because the scheduler moves it and keeps the service's budget.</summary>
    public static ImmutableArray<Label> TaskLabels(ServiceDefinition service) =>
    [
        .. service.Task.Labels.Where(label => label.Key is not (BudgetLabel or GroupLabel or SizeLabel)),
        new(GroupLabel, service.Id), new(BudgetLabel, "0"),
    ];

    public static string? Validate(ServiceDefinition service) =>
        service.Task.Labels.FirstOrDefault(label => label.Key is GroupLabel or SizeLabel) is { } label
            ? $"Remove the label {label.Key}, because each service is a disruption group of its own."
        : Budget(service, 1) is null ? $"The label {BudgetLabel} must be a whole number or a percentage."
        : null;

    /// <summary>A copy with volumes cannot move, and the strategy 0 / 0 says that no extra copy may ever run.</summary>
    public static bool StopsFirst(ServiceDefinition service) =>
        !service.Volumes.IsEmpty || service.Update is { MinimumHealthCapacity: 0, MaximumOverCapacity: 0 };

    public static RolloutLimits Apply(RolloutLimits limits, ServiceDefinition service, bool hasNoRoom)
    {
        var keep = limits.Wanted - (hasNoRoom || StopsFirst(service) ? Budget(service, limits.Wanted) ?? 0 : 0);
        return (StopsFirst(service) ? limits : limits.WithSpare()) with { DrainKeep = keep };
    }

    private static int? Budget(ServiceDefinition service, int wanted) =>
        service.Task.Labels.LastOrDefault(label => label.Key == BudgetLabel)?.Value switch
        {
            null => wanted > 1 || StopsFirst(service) ? 1 : 0,
            [.. var digits, '%'] => Number(digits) is <= 100 and var percent
                ? (int)Math.Max(Math.Sign(percent), (long)wanted * percent / 100)
                : null,
            var digits => Number(digits),
        };

    private static int? Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
