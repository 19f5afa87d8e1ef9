using System.Globalization;

namespace MesosOrleans.Pages;

/// <summary>The colours (as RGB) and attributes that SGR sequences have selected (ECMA-48 8.3.117, and xterm's extended colours).</summary>
internal readonly record struct AnsiStyle(int? Colour, int? Background, bool Bold, bool Faint, bool Italic, bool Underline, bool Inverse)
{
    // The log's own colours in site.css. They are dark in both themes, because programs choose their colours for dark terminals.
    private const int DefaultColour = 0xe6edf3;
    private const int DefaultBackground = 0x0d1117;

    private static readonly int[] Basic =
    [
        0x000000, 0xff7b72, 0x3fb950, 0xd29922, 0x58a6ff, 0xbc8cff, 0x39c5cf, 0xb1bac4,
        0x8b949e, 0xffa198, 0x56d364, 0xe3b341, 0x79c0ff, 0xd2a8ff, 0x56d4dd, 0xffffff,
    ];

    /// <summary>An inline style, made of numbers only. Null for plain text.</summary>
    public string? ToCss()
    {
        var (colour, background) = Inverse ? (Background ?? DefaultBackground, Colour ?? DefaultColour) : (Colour, Background);
        colour = (colour, background) switch
        {
            (0, null) => Basic[8],
            (null, { } ground) when IsBright(ground) => DefaultBackground,
            _ => colour,
        };
        return this == default ? null : string.Concat(
            colour is null ? null : $"color:#{colour:x6};", background is null ? null : $"background:#{background:x6};",
            Bold ? "font-weight:700;" : null, Faint ? "opacity:.7;" : null, Italic ? "font-style:italic;" : null,
            Underline ? "text-decoration:underline;" : null);
    }

    /// <summary>Applies the parameters of one sequence, such as <c>1;38;5;208</c>. Unknown ones change nothing.</summary>
    public AnsiStyle Apply(string parameters)
    {
        var style = this;
        var rest = new Queue<string>(parameters.Split(';'));
        while (rest.TryDequeue(out var parameter))
        {
            var parts = parameter.Split(':');
            // With colons, a colour's arguments are inside its parameter, and may include a colour space.
            var arguments = parts.Length == 1 ? rest : new(parts.Length == 6 ? [parts[1], .. parts[3..]] : parts[1..]);
            var code = Number(parts[0]) ?? -1;
            style = code switch
            {
                0 => default,
                1 => style with { Bold = true },
                2 => style with { Faint = true },
                22 => style with { Bold = false, Faint = false },
                3 or 23 => style with { Italic = code == 3 },
                4 or 24 => style with { Underline = code == 4 && parameter != "4:0" },
                7 or 27 => style with { Inverse = code == 7 },
                (>= 30 and <= 39) or (>= 90 and <= 97) => style with { Colour = ColourOf(code, arguments) },
                (>= 40 and <= 49) or (>= 100 and <= 107) => style with { Background = ColourOf(code - 10, arguments) },
                _ => style,
            };
        }

        return style;
    }

    private static int? ColourOf(int code, Queue<string> arguments)
    {
        return code switch
        {
            39 => null,
            38 => Next() switch
            {
                5 when Next() is { } index => Indexed(index),
                2 => (Next() << 16) | (Next() << 8) | Next(),
                _ => null,
            },
            >= 90 => Basic[code - 90 + 8],
            _ => Basic[code - 30],
        };

        int? Next() => arguments.TryDequeue(out var text) ? Number(text) : null;
    }

    // xterm's palette has the basic colours, a cube of 6 levels a side, and 24 greys.
    private static int Indexed(int index)
    {
        return index < 16 ? Basic[index]
            : index < 232 ? (Level(36) << 16) | (Level(6) << 8) | Level(1)
            : (8 + ((index - 232) * 10)) * 0x010101;

        int Level(int step) => (index - 16) / step % 6 is > 0 and var level ? 55 + (40 * level) : 0;
    }

    private static bool IsBright(int rgb) => (0.3 * (rgb >> 16)) + (0.6 * ((rgb >> 8) & 0xff)) + (0.1 * (rgb & 0xff)) > 128;

    private static int? Number(string text) =>
        text.Length == 0 ? 0 : byte.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
