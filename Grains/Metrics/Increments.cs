using System.Diagnostics.Metrics;

namespace MesosOrleans.Metrics;

/// <summary>For what is counted with each call of a grain.</summary>
internal static class Increments
{
    /// <summary>Most kinds of items are not in a batch, and adding 0 costs each listener as much as any number.</summary>
    public static void AddAny(this Counter<long> counter, long count)
    {
        if (count != 0)
        {
            counter.Add(count);
        }
    }
}
