namespace MesosOrleans.Pages;

/// <summary>Names as people order them: <c>host-2</c> before <c>host-10</c>. Digits that follow one another are one number; all else is ordinal. (Without cultures, .NET's own numeric ordering does nothing.)</summary>
public static class NaturalOrder
{
    /// <summary>Names that differ only in zeros before a number stand in their ordinal order, so that only equal ones are equal.</summary>
    public static int Compare(string? one, string? other)
    {
        var left = one.AsSpan();
        var right = other.AsSpan();
        while (!left.IsEmpty && !right.IsEmpty)
        {
            int by;
            if (char.IsAsciiDigit(left[0]) && char.IsAsciiDigit(right[0]))
            {
                by = CompareNumbers(TakeNumber(ref left), TakeNumber(ref right));
            }
            else
            {
                by = left[0] - right[0];
                left = left[1..];
                right = right[1..];
            }

            if (by != 0)
            {
                return by;
            }
        }

        return left.Length != right.Length ? left.Length - right.Length : string.CompareOrdinal(one, other);
    }

    /// <summary>Not as values, since they may be longer than any type.</summary>
    private static int CompareNumbers(ReadOnlySpan<char> one, ReadOnlySpan<char> other) => one.Length != other.Length ? one.Length - other.Length : one.SequenceCompareTo(other);

    private static ReadOnlySpan<char> TakeNumber(ref ReadOnlySpan<char> text)
    {
        var end = text.IndexOfAnyExceptInRange('0', '9');
        var digits = end < 0 ? text : text[..end];
        text = text[digits.Length..];
        return digits.TrimStart('0');
    }
}
