using System.Buffers;
using System.Globalization;
using System.Text;

namespace MesosOrleans.Libprocess;

/// <summary>The request line and headers of a message.</summary>
public sealed record MessageHead(Pid From, string To, string Name)
{
    private const string AgentPrefix = "libprocess/";
    private const int MaxBytes = 80 << 10, MaxPathLength = 512;

    /// <summary>Null if the body is chunked.</summary>
    public long? Length { get; private init; }

    /// <summary>False for libprocess itself, whose old releases close the connection on a response.</summary>
    public bool WantsResponse { get; private init; }

    /// <summary>Returns null if a POST with these headers is ordinary HTTP.</summary>
    /// <exception cref="InvalidDataException">The request is a malformed message.</exception>
    public static MessageHead? Of(string path, string? libprocessFrom, string? userAgent)
    {
        var isLibprocess = userAgent?.StartsWith(AgentPrefix, StringComparison.Ordinal) == true;
        if ((libprocessFrom ?? (isLibprocess ? userAgent![AgentPrefix.Length..] : null)) is not { } sender)
        {
            return null;
        }

        var from = Pid.ParseUnresolved(sender) ?? throw new InvalidDataException("the sender is not of the form ID@HOST:PORT");
        return path.Length <= MaxPathLength && !path.AsSpan().ContainsAnyExceptInRange('!', '~')
            && path.Split('/', 3) is ["", { Length: > 0 } to, { Length: > 0 } name] && !path.AsSpan().ContainsAny('%', '?')
                ? new MessageHead(from, to, name) { WantsResponse = !isLibprocess }
                : throw new InvalidDataException("the path is not of the form /RECEIVER/NAME");
    }

    /// <summary>Advances the reader only if the result is <see cref="ParseResult.Message"/>.</summary>
    internal static ParseResult Read(ref SequenceReader<byte> input, out MessageHead? head)
    {
        head = null;
        var start = "POST /"u8;
        if (!input.IsNext(start[..(int)Math.Min(start.Length, input.Remaining)]))
        {
            return ParseResult.OtherProtocol;
        }

        var reader = new SequenceReader<byte>(input.UnreadSequence.Slice(0, Math.Min(input.Remaining, MaxBytes)));
        string? path = null, from = null, agent = null, length = null, encoding = null, origin = null;
        while (reader.TryReadTo(out ReadOnlySpan<byte> line, (byte)'\n'))
        {
            if (path is null)
            {
                path = Uri.UnescapeDataString(Encoding.Latin1.GetString(line).Split(' ')[1]);
            }
            else if (line is [] or [(byte)'\r'])
            {
                // A web page must not send messages through the browser of somebody who can reach this port.
                if (origin is not null || Of(path, from, agent) is not { } found)
                {
                    return ParseResult.OtherProtocol;
                }

                head = found with { Length = LengthOf(length, encoding) };
                input.Advance(reader.Consumed);
                return ParseResult.Message;
            }
            else
            {
                Collect(line, "Libprocess-From:"u8, ref from);
                Collect(line, "Origin:"u8, ref origin);
                Collect(line, "User-Agent:"u8, ref agent);
                Collect(line, "Content-Length:"u8, ref length);
                Collect(line, "Transfer-Encoding:"u8, ref encoding);
            }
        }

        return input.Remaining < MaxBytes ? ParseResult.NeedMore : ParseResult.OtherProtocol;
    }

    /// <summary>A repeated header becomes empty and so invalid, because a proxy might have used the other value.</summary>
    private static void Collect(ReadOnlySpan<byte> line, ReadOnlySpan<byte> name, ref string? value)
    {
        if (line.Length >= name.Length && Ascii.EqualsIgnoreCase(line[..name.Length], name))
        {
            value = value is null ? Encoding.Latin1.GetString(line[name.Length..].Trim(" \t\r"u8)) : "";
        }
    }

    private static long? LengthOf(string? length, string? encoding) => (length, encoding) switch
    {
        (null, null) => 0,
        (null, _) when encoding.Equals("chunked", StringComparison.OrdinalIgnoreCase) => null,
        (_, null) when long.TryParse(length, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) => bytes,
        _ => throw new InvalidDataException("expected either one Content-Length or 'Transfer-Encoding: chunked'"),
    };
}
