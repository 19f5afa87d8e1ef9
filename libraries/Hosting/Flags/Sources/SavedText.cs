using System.Text;

namespace MesosOrleans.Flags;

/// <summary>Decodes text as editors save it: UTF-8 or UTF-16 with or without a byte order mark, or UTF-32 with one.</summary>
internal static class SavedText
{
    /// <summary>Reads a file. Invalid bytes are replaced and not refused, because they are harmless in a comment.</summary>
    /// <param name="path">The file.</param>
    /// <param name="warn">Receives a sentence if bytes outside comment lines were replaced.</param>
    public static string Read(string path, Action<string>? warn = null)
    {
        var bytes = File.ReadAllBytes(path);
        var text = Encoding.GetEncoding(Detect(bytes)).GetString(bytes).TrimStart('\uFEFF');
        var (number, _) = CommentedText.Lines(text).FirstOrDefault(line => line.Text.Contains('\uFFFD', StringComparison.Ordinal));
        if (number > 0)
        {
            warn?.Invoke($"{path}, line {number}: some characters cannot be decoded and were replaced; save the file as UTF-8");
        }

        return text;
    }

    /// <summary>The text in UTF-8 without a byte order mark. UTF-8 input is neither copied nor validated.</summary>
    /// <exception cref="DecoderFallbackException">The bytes are invalid UTF-16 or UTF-32.</exception>
    public static ReadOnlySpan<byte> ToUtf8(ReadOnlySpan<byte> bytes)
    {
        if (Detect(bytes) is not "utf-8" and var name)
        {
            var strict = Encoding.GetEncoding(name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
            bytes = Encoding.UTF8.GetBytes(strict.GetString(bytes));
        }

        return bytes.StartsWith("\uFEFF"u8) ? bytes[3..] : bytes;
    }

    // Without a mark, the zero bytes of the first two characters give UTF-16 away, as in RFC 4627, section 3.
    private static string Detect(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [0xFF, 0xFE, 0, 0, ..] => "utf-32LE",
        [0, 0, 0xFE, 0xFF, ..] => "utf-32BE",
        [0xFF, 0xFE, ..] or [> 0, 0, > 0, 0, ..] => "utf-16LE",
        [0xFE, 0xFF, ..] or [0, > 0, 0, > 0, ..] => "utf-16BE",
        _ => "utf-8",
    };
}
