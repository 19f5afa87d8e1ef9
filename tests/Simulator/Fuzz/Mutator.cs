using System.Collections.Immutable;

namespace MesosOrleans.Bench.Fuzz;

/// <summary>Makes inputs out of sound ones: what is almost right goes deeper into a parser than noise. The same seed makes the same input.</summary>
internal static class Mutator
{
    /// <summary>No input is longer, in bytes.</summary>
    public const int LengthMax = 64 * 1024;

    private const int ChangesMax = 8;

    // Rarely many: such inputs are long.
    private static readonly int[] Repetitions = [1, 1, 1, 2, 3, 8, 64, 1_000];

    private static readonly ImmutableArray<byte[]> Pieces = FuzzTarget.Bytes(
    [
        "\0", " ", "\n", "\r\n", "\t", "\"", "\\", "'", ",", ";", ":", "=", "&", "%", "%00", "%zz", "+", "/", "//", "..", "../", ".", "-", "_", "*", "(", ")", "[", "]", "{", "}", "<", ">", "@", "#",
        "0", "1", "-1", "00", "0x7f", "255", "256", "65535", "65536", "2147483647", "2147483648", "-2147483648", "4294967295", "4294967296", "9223372036854775807", "9223372036854775808",
        "18446744073709551615", "18446744073709551616", "99999999999999999999999999", "0.001", "0.0005", "1e308", "1e309", "-1e-320", "1e", "NaN", "Infinity", "-inf", "null", "true", "false", "[]", "{}", "\"\"",
        "[[", "{\"a\":", "\\u0000", "\\ud800", "é", "\uFEFF", "\U0001F600", "n,,", "y,,", "p=", ",p=", "r=", "i=", "=2C", "=3D", "==", "Basic ", "slaves", "latest",
    ]);

    private static readonly ImmutableArray<byte[]> Binary =
    [
        [0xFF], [0x80], [0x7F], [0xC0, 0x80], [0xED, 0xA0, 0x80], [0xF4, 0x90, 0x80, 0x80], [0xFF, 0xFF, 0xFF, 0xFF], [0xFF, 0xFF, 0xFF, 0x7F], [0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x01],
        [0x08, 0x01], [0x0A, 0x00], [0x0A, 0xFF, 0xFF, 0xFF, 0xFF, 0x0F], [0x0B], [0x0C], [0x12, 0x02, 0x0A, 0x00],
    ];

    /// <summary>One input.</summary>
    public static byte[] Input(ImmutableArray<byte[]> seeds, int seed)
    {
        var random = new Random(seed);
        var input = new List<byte>(seeds[random.Next(seeds.Length)]);
        for (var changes = random.Next(ChangesMax + 1); changes > 0; changes--)
        {
            Change(input, seeds, random);
            if (input.Count > LengthMax)
                input.RemoveRange(LengthMax, input.Count - LengthMax);
        }

        return [.. input];
    }

    private static void Change(List<byte> input, ImmutableArray<byte[]> seeds, Random random)
    {
        var at = random.Next(input.Count + 1);
        switch (random.Next(8))
        {
            case 0 when at < input.Count:
                input[at] ^= (byte)(1 << random.Next(8));
                break;
            case 1 when at < input.Count:
                input[at] = (byte)random.Next(256);
                break;
            case 2 when at < input.Count:
                input.RemoveRange(at, random.Next(input.Count - at) + 1);
                break;
            case 3:
                Repeat(input, at, Range(input, random), random);
                break;
            case 4:
                Repeat(input, at, Range(seeds[random.Next(seeds.Length)], random), random);
                break;
            case 5:
                Repeat(input, at, Binary[random.Next(Binary.Length)], random);
                break;
            case 6:
                Replace(input, at, Pieces[random.Next(Pieces.Length)]);
                break;
            default:
                Repeat(input, at, Pieces[random.Next(Pieces.Length)], random);
                break;
        }
    }

    private static void Repeat(List<byte> input, int at, byte[] piece, Random random)
    {
        var times = Math.Min(Repetitions[random.Next(Repetitions.Length)], LengthMax / Math.Max(1, piece.Length));
        var all = new byte[piece.Length * times];
        for (var i = 0; i < times; i++)
            piece.CopyTo(all, i * piece.Length);
        input.InsertRange(at, all);
    }

    private static void Replace(List<byte> input, int at, byte[] piece)
    {
        input.RemoveRange(at, Math.Min(piece.Length, input.Count - at));
        input.InsertRange(at, piece);
    }

    private static byte[] Range(IReadOnlyList<byte> of, Random random)
    {
        var start = random.Next(of.Count + 1);
        var range = new byte[random.Next(Math.Min(of.Count - start, 256) + 1)];
        for (var i = 0; i < range.Length; i++)
            range[i] = of[start + i];
        return range;
    }
}
