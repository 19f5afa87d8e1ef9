using System.Globalization;
using System.Text;

namespace MesosOrleans.Tests.Unit.Routes;

internal sealed record Field(string Name, string Value);

internal sealed record Head(string StartLine, List<Field> Fields)
{
    public string? this[string name] => Fields.Find(field => field.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.Value;
}

/// <summary>Reads and writes HTTP/1 without a library, which would correct what the tests look for. Text is Latin-1.</summary>
internal sealed class Wire(Stream stream)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private readonly byte[] _buffer = new byte[64 << 10];
    private int _start, _end;

    /// <summary>Sends one request on a new connection, and returns the answer's head and body.</summary>
    public static async Task<(Head Head, string Body)> Ask(int port, string request, string from = "127.0.0.1")
    {
        await using var stream = await SharedRouter.Connect(port, from);
        var wire = new Wire(stream);
        await wire.Write(request);
        var head = await wire.ReadHead() ?? throw new IOException("no answer");
        return (head, await wire.ReadBody(head, untilClosed: true));
    }

    public static string Get(string target, params string[] fields) =>
        $"GET {target} HTTP/1.1\r\nHost: a.test\r\n{string.Concat(fields.Select(field => field + "\r\n"))}\r\n";

    public static string Chunk(string data) => data == "" ? "" : $"{data.Length:x}\r\n{data}\r\n";

    /// <summary>Even an empty write would fail once the peer has had the whole message, and has reset the connection.</summary>
    public Task Write(string text) =>
        text == "" ? Task.CompletedTask : stream.WriteAsync(Encoding.Latin1.GetBytes(text)).AsTask().WaitAsync(Limit);

    public async Task<Head?> ReadHead()
    {
        if (_start == _end && !await Fill()) return null;

        var head = new Head(await ReadLine(), []);
        while (await ReadLine() is not "" and var line) head.Fields.Add(new(line.Split(':')[0], line.Split(':', 2)[1].Trim(' ')));
        return head;
    }

    /// <param name="head">Gives the framing.</param>
    /// <param name="untilClosed">Whether a message without one has a body.</param>
    /// <param name="progress">Is told when a part has come.</param>
    public async Task<string> ReadBody(Head head, bool untilClosed, Action? progress = null)
    {
        var body = new StringBuilder();
        if (head["Transfer-Encoding"] is not null)
        {
            while (int.Parse((await ReadLine()).Split(';')[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture) is > 0 and var size)
            {
                await ReadExactly(body, size, progress);
                await ReadLine();
            }

            while (await ReadLine() is not "" and var trailer) body.Append('|').Append(trailer);
        }
        else if (head["Content-Length"] is { } length)
        {
            await ReadExactly(body, int.Parse(length, CultureInfo.InvariantCulture), progress);
        }
        else if (untilClosed)
        {
            while (_start < _end || await Fill()) await ReadExactly(body, _end - _start, progress);
        }

        return body.ToString();
    }

    public async Task<string> ReadLine()
    {
        var line = new StringBuilder();
        while (line is not [.., '\n']) await ReadExactly(line, 1, null);
        return line.ToString().TrimEnd('\r', '\n');
    }

    private async Task ReadExactly(StringBuilder text, int count, Action? progress)
    {
        while (count > 0)
        {
            if (_start == _end && !await Fill()) throw new EndOfStreamException();

            var part = Math.Min(count, _end - _start);
            text.Append(Encoding.Latin1.GetString(_buffer, _start, part));
            _start += part;
            count -= part;
            progress?.Invoke();
        }
    }

    private async Task<bool> Fill()
    {
        _start = 0;
        _end = 0;
        _end = await stream.ReadAsync(_buffer).AsTask().WaitAsync(Limit);
        return _end > 0;
    }
}
