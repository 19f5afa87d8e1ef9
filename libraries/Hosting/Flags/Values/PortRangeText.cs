using System.Globalization;

namespace MesosOrleans.Flags;

/// <summary>A port, or a range of ports such as <c>8000-8099</c>.</summary>
internal static class PortRangeText
{
    /// <summary>Returns null for any other text.</summary>
    public static (int First, int Last)? Parse(string? text)
    {
        if (text?.Split('-') is not { Length: <= 2 } ends)
            return null;
        if (!ushort.TryParse(ends[0], CultureInfo.InvariantCulture, out var first))
            return null;
        if (!ushort.TryParse(ends[^1], CultureInfo.InvariantCulture, out var last))
            return null;

        return first > 0 && first <= last ? (first, last) : null;
    }
}
