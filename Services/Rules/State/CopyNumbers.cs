using System.Collections.Immutable;

namespace MesosOrleans.Services;

/// <summary>The numbers that should have a copy. They have gaps once a copy other than the last was scaled away.</summary>
internal sealed class CopyNumbers(int end, ImmutableArray<int> gaps)
{
    public int Count => end - gaps.Length;

    public IEnumerable<int> All => Enumerable.Range(0, end).Where(Contains);

    public static CopyNumbers Of(IEnumerable<int> numbers)
    {
        var set = numbers.ToHashSet();
        var end = set.Count == 0 ? 0 : set.Max() + 1;
        return new(end, [.. Enumerable.Range(0, end).Where(number => !set.Contains(number))]);
    }

    public static int LowestFree(IEnumerable<CopyState> copies) =>
        Enumerable.Range(0, int.MaxValue).Except(copies.Select(copy => copy.Number)).First();

    public bool Contains(int number) => number < end && gaps.BinarySearch(number) < 0;

    /// <summary>Takes the preferred numbers in their order, and then the lowest others.</summary>
    public static CopyNumbers Choose(int count, IEnumerable<int> preferred) => Of(preferred.Distinct().Take(count)).GrowTo(count);

    public ServiceRecord StoreIn(ServiceRecord record) => record with { NumberEnd = end, NumberGaps = gaps };

    private CopyNumbers GrowTo(int count) => count >= end ? new(count, []) : new(end, gaps[(count - Count)..]);
}
