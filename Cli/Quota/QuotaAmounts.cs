using System.Collections.Immutable;
using MesosOrleans.Flags;
using MesosOrleans.Operators;
using MesosOrleans.Values;
using ValueType = MesosOrleans.Values.ValueType;

namespace MesosOrleans.Cli.Quota;

/// <summary>The value of <c>--guarantee</c> and <c>--limit</c>: scalars as in <c>--resources</c>, where 0 is an amount too.</summary>
internal static class QuotaAmounts
{
    private const string Expected = "amounts such as 'cpus:4;mem:8192', or none";

    public static FlagKind<ImmutableArray<QuotaEntry>> Kind { get; } = new("AMOUNTS", Expected, Parse);

    private static ImmutableArray<QuotaEntry> Parse(string text)
    {
        if (text == "none")
        {
            return [];
        }

        if (!ResourcesText.TryParseEntries(MegabytesText.Expand(text), Resource.AnyRole, out var entries, out var error))
        {
            throw new FormatException(error);
        }

        // An unset shell variable must not lift a limit.
        return entries is [] ? throw new FormatException($"the value is empty: expected {Expected}") : [.. entries.Select(EntryOf)];
    }

    private static QuotaEntry EntryOf(Resource entry) => entry is { Type: ValueType.Scalar, Role: Resource.AnyRole, Disk: null }
        ? new(entry.Name, new(entry.Milli / 1000.0))
        : throw new FormatException($"'{entry}' is not a plain amount: expected {Expected}");
}
