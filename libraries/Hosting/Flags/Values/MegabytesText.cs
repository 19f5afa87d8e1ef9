using System.Globalization;
using System.Text.RegularExpressions;

namespace MesosOrleans.Flags;

/// <summary>Amounts of memory and disk, which Mesos counts in MB and people write as 512M or 1.5G.</summary>
internal static partial class MegabytesText
{
    private const string Expected = "megabytes or a size, for example 512, 512M or 1.5G";

    public static FlagKind<decimal> Kind { get; } =
        new("SIZE", Expected, text => Read(text) ?? throw new FormatException($"'{text}' is not valid: expected {Expected}"));

    /// <summary>Rewrites the sizes in a list of resources such as <c>cpus:1;mem:2G</c>.</summary>
    public static string Expand(string resources) =>
        Size().Replace(resources, size => Read(size.Value)?.ToString(CultureInfo.InvariantCulture) ?? size.Value);

    private static decimal? Read(string text)
    {
        var number = string.Concat(text.TakeWhile(c => char.IsAsciiDigit(c) || c == '.'));
        return decimal.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var count)
            && count <= 1_000_000_000
            && BytesText.TryParse(number == text ? "1M" : "1" + text[number.Length..], out var unit)
            && decimal.Round(count * unit / (1 << 20), 3) is <= 1_000_000_000 and var megabytes ? megabytes : null;
    }

    [GeneratedRegex(@"(?<=\b(mem|disk)(\([^()]{0,255}\))?: ?)[0-9.]+[A-Za-z]+")]
    private static partial Regex Size();
}
