using System.Buffers.Text;
using System.Globalization;
using System.Text;
using MesosOrleans.Router.Table;

namespace MesosOrleans.Router.Proxy.Http1;

/// <summary>The status line and headers of a copy's answer (RFC 9112). Whatever could be framed in two ways is refused.</summary>
internal sealed class ResponseHead
{
    private const int StatusAt = 9, ReasonAt = 13;

    private ResponseHead(ReadOnlySpan<byte> statusLine)
    {
        var isWellFormed = statusLine.Length >= ReasonAt - 1 && statusLine[StatusAt - 1] == ' '
            && (statusLine.Length == ReasonAt - 1 || statusLine[ReasonAt - 1] == ' ');
        if (!isWellFormed || !Utf8Parser.TryParse(statusLine[StatusAt..], out int status, out var digits) || digits != 3 || status < 100)
            throw Invalid("its status line is malformed");

        Status = status;
        var reason = statusLine[Math.Min(ReasonAt, statusLine.Length)..];
        Reason = reason.SequenceEqual("OK"u8) ? "OK" : Encoding.Latin1.GetString(reason);
        KeepsConnection = statusLine.StartsWith("HTTP/1.1"u8);
    }

    public int Status { get; }

    public string Reason { get; }

    public List<(string Name, string Value)> Fields { get; private set; } = [];

    public long? ContentLength { get; private set; }

    public bool IsChunked { get; private set; }

    public bool KeepsConnection { get; private set; }

    public string? Connection { get; private set; }

    /// <summary>Returns null if the head is not complete yet.</summary>
    /// <exception cref="FailureException">It is no HTTP/1.</exception>
    public static ResponseHead? TryParse(ReadOnlySpan<byte> bytes, out int length)
    {
        var start = bytes[..Math.Min(bytes.Length, "HTTP/1."u8.Length)];
        if (!"HTTP/1."u8.StartsWith(start)) throw Invalid("it does not begin with HTTP/1");

        length = 0;
        var firstEnd = bytes.IndexOf((byte)'\n');
        if (firstEnd < 0 || TryParseFields(bytes[(firstEnd + 1)..], out var fieldBytes) is not { } fields) return null;

        length = firstEnd + 1 + fieldBytes;
        var head = new ResponseHead(bytes[..firstEnd].TrimEnd((byte)'\r')) { Fields = fields };
        foreach (var (name, value) in fields) head.ReadFraming(name, value);
        if (head.IsChunked && head.ContentLength is not null)
        {
            head.ContentLength = null;
            head.KeepsConnection = false;
        }

        return head;
    }

    /// <summary>Reads headers or trailers with their empty line. Returns null if that line has not come yet.</summary>
    public static List<(string Name, string Value)>? TryParseFields(ReadOnlySpan<byte> bytes, out int length)
    {
        length = 0;
        var isEmpty = bytes.StartsWith("\r\n"u8) || bytes.StartsWith("\n"u8);
        if (!isEmpty && bytes.IndexOf("\n\r\n"u8) < 0 && bytes.IndexOf("\n\n"u8) < 0) return null;

        List<(string Name, string Value)> fields = [];
        while (true)
        {
            var rest = bytes[length..];
            var end = rest.IndexOf((byte)'\n');
            length += end + 1;
            var line = rest[..end].EndsWith((byte)'\r') ? rest[..(end - 1)] : rest[..end];
            if (line.IsEmpty) return fields;

            AddField(fields, line);
        }
    }

    public static FailureException Invalid(string why) => new(Failure.BadAnswer, new InvalidDataException(why));

    private static void AddField(List<(string Name, string Value)> fields, ReadOnlySpan<byte> line)
    {
        if (line[0] is (byte)' ' or (byte)'\t' && fields.Count > 0)
        {
            // A proxy must unfold a header that continues on the next line.
            fields[^1] = (fields[^1].Name, $"{fields[^1].Value} {ValueOf(line)}");
            return;
        }

        var colon = line.IndexOf((byte)':');
        var name = colon < 0 ? "" : Encoding.Latin1.GetString(line[..colon].TrimEnd(" \t"u8));
        if (!HopByHop.IsToken(name)) throw Invalid("a header has no valid name");

        fields.Add((name, ValueOf(line[(colon + 1)..])));
    }

    private static string ValueOf(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes.Trim(" \t"u8));

    private static bool Is(string name, string known) => name.Equals(known, StringComparison.OrdinalIgnoreCase);

    private void ReadFraming(string name, string value)
    {
        if (Is(name, "Content-Length"))
        {
            var isNumber = long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var length);
            if (!isNumber || (ContentLength ?? length) != length) throw Invalid("its Content-Length is not one number");

            ContentLength = length;
        }
        else if (Is(name, "Transfer-Encoding") && !Is(value, "identity"))
        {
            if (!Is(value, "chunked")) throw Invalid("its Transfer-Encoding is not chunked");

            IsChunked = true;
        }
        else if (Is(name, "Connection"))
        {
            Connection = Connection is null ? value : $"{Connection}, {value}";
            KeepsConnection &= !HopByHop.Lists(value, "close");
        }
    }
}
