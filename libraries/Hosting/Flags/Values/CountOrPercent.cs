using System.Globalization;

namespace MesosOrleans.Flags;

/// <summary>A limit written as <c>3</c> or <c>10%</c>.</summary>
internal readonly record struct CountOrPercent(int Value, bool IsPercent = false)
{
    public static CountOrPercent? Read(string? text)
    {
        var digits = text.AsSpan().Trim();
        var isPercent = digits.EndsWith('%');
        return int.TryParse(isPercent ? digits[..^1] : digits, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            && (!isPercent || value <= 100) ? new(value, isPercent) : null;
    }

    /// <summary>A percentage rounds down, but not to zero, which would block a small cluster or group for ever.</summary>
    public int Of(int total) => IsPercent && Value > 0 ? Math.Max(1, (int)((long)total * Value / 100)) : Value;
}
