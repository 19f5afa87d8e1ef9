using MesosOrleans.Values;

namespace MesosOrleans.Reservations;

/// <summary>Prepares resources for the sums that listings show.</summary>
public static class ResourceAmounts
{
    /// <summary>
    /// Keeps only names, roles and amounts. With a labelled reservation for each task, a sum of whole entries would take quadratic time.
    /// A shared volume stays whole, so that it counts once.
    /// </summary>
    public static Resources Amounts(this Resources resources) =>
        resources.HasDetails ? resources.Select(static entry => entry.IsShared ? entry : entry.Bare(entry.Role)) : resources;
}
