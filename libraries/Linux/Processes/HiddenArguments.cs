using System.Text;

namespace MesosOrleans.Linux;

/// <summary>
/// Carries arguments in a child's environment, because every user can read a command line and only the owner can read an environment.
/// The entries repeat two names, so the child must read them in order from <c>/proc/self/environ</c>.
/// </summary>
internal static class HiddenArguments
{
    private const string First = "W=", Continued = "C=";

    /// <summary>An entry may be only as long as an argument, 128 KiB, so a long word and its name need several.</summary>
    private const int MaxChars = 16 << 10;

    public static IEnumerable<string> Encode(IEnumerable<string> words)
    {
        foreach (var word in words)
        {
            var start = 0;
            do
            {
                var end = Math.Min(word.Length, start + MaxChars);
                if (end < word.Length && char.IsLowSurrogate(word[end])) end--;
                yield return (start == 0 ? First : Continued) + word[start..end];
                start = end;
            }
            while (start < word.Length);
        }
    }

    /// <param name="environment">Entries that each end with a zero.</param>
    public static List<string> Decode(ReadOnlySpan<byte> environment)
    {
        var words = new List<string>();
        foreach (var range in environment.Split((byte)0))
        {
            var entry = environment[range];
            if (!IsEntry(entry)) continue;

            var text = Encoding.UTF8.GetString(entry[First.Length..]);
            if (entry[0] == First[0] || words.Count == 0) words.Add(text);
            else words[^1] += text;
        }

        return words;
    }

    public static bool IsEntry(ReadOnlySpan<byte> entry) => entry.StartsWith("W="u8) || entry.StartsWith("C="u8);
}
