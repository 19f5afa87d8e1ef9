using System.Globalization;
using System.Text;

namespace MesosOrleans.Services.Jobs;

/// <summary>The indices of an array, written as in Slurm: <c>1-100</c>, <c>0-90:10</c> with a step, or several with commas.</summary>
internal sealed class IndexSet
{
    public const int MaxCount = 1_000_000, MaxIndex = 999_999_999;

    private readonly List<IndexRange> _ranges;

    private IndexSet(List<IndexRange> ranges, int count)
    {
        _ranges = ranges;
        Count = count;
    }

    public int Count { get; }

    /// <exception cref="FormatException">The message says what is wrong, and can follow the name of a field.</exception>
    public static IndexSet Parse(string text)
    {
        var ranges = text.Split(',').Select(ParseRange).OrderBy(range => range.First).ToList();
        foreach (var (before, after) in ranges.Zip(ranges.Skip(1)))
        {
            if (after.First <= before.Last) throw new FormatException($"has ranges that overlap at {after.First}: give each index once");
        }

        var count = ranges.Sum(range => (long)range.Count);
        if (count > MaxCount) throw new FormatException($"has {count} indices, but may have at most {MaxCount}");

        return new(ranges, (int)count);
    }

    /// <summary>Writes rising indices as ranges.</summary>
    public static string Format(IEnumerable<int> indices)
    {
        List<IndexRange> ranges = [];
        foreach (var index in indices)
        {
            if (ranges is [.., var last] && last.Last == index - 1) ranges[^1] = last with { Last = index };
            else ranges.Add(new(index, index, 1));
        }

        var texts = ranges.Select(range => range.Count == 1 ? $"{range.First}" : $"{range.First}-{range.Last}");
        return new StringBuilder().AppendJoin(',', texts).ToString();
    }

    /// <summary>The indices in rising order, without those below the given one.</summary>
    public IEnumerable<int> From(int lowest)
    {
        foreach (var range in _ranges.SkipWhile(range => range.Last < lowest))
        {
            var skipped = Math.Max(0, ((long)lowest - range.First + range.Step - 1) / range.Step);
            for (var index = range.First + (skipped * range.Step); index <= range.Last; index += range.Step)
            {
                yield return (int)index;
            }
        }
    }

    public bool Contains(int index) => From(index).FirstOrDefault(-1) == index;

    private static IndexRange ParseRange(string text)
    {
        var parts = text.Split(':');
        var ends = parts[0].Split('-');
        if (parts.Length > 2 || ends.Length > 2) throw Malformed(text);

        var first = ParseNumber(ends[0], text);
        var last = ParseNumber(ends[^1], text);
        var step = parts.Length == 2 ? ParseNumber(parts[1], text) : 1;
        if (last < first) throw new FormatException($"has the range '{text}', which is empty: put the lower index first");
        if (step == 0) throw new FormatException($"has the range '{text}', whose step must be at least 1");

        return new(first, last - ((last - first) % step), step);
    }

    private static int ParseNumber(string digits, string range) =>
        int.TryParse(digits.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number <= MaxIndex
            ? number
            : throw Malformed(range);

    private static FormatException Malformed(string range) =>
        new($"has '{range}', but must be indices from 0 to {MaxIndex}, such as 1-100, 0-90:10 or 1,5,7-9");

    private readonly record struct IndexRange(int First, int Last, int Step)
    {
        public int Count => ((Last - First) / Step) + 1;
    }
}
