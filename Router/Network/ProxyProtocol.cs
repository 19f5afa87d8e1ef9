using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace MesosOrleans.Router.Network;

/// <summary>The two ends of a client's connection, as the first proxy has seen them.</summary>
internal sealed record ClientConnection(IPEndPoint Source, IPEndPoint Destination, bool IsTls = false)
{
    public static ClientConnection Of(Socket socket) => new(Unmapped(socket.RemoteEndPoint), Unmapped(socket.LocalEndPoint));

    private static IPEndPoint Unmapped(EndPoint? end) =>
        end is IPEndPoint known ? new(Sockets.Unmapped(known.Address), known.Port) : throw new IOException("the client has gone");
}

/// <summary>Reads both versions of HAProxy's PROXY protocol, and writes the first.</summary>
internal static class ProxyProtocol
{
    private const int MaxLineBytes = 107, ProxyCommand = 0x21, LocalCommand = 0x20, TcpOverIp4 = 0x11, TcpOverIp6 = 0x21;
    private const int TlsField = 0x20, FieldHeadBytes = 3;

    private static ReadOnlySpan<byte> Signature => "\r\n\r\n\0\r\nQUIT\n"u8;

    /// <summary>Takes the header, and no byte more, from a new connection.</summary>
    /// <exception cref="InvalidDataException">The connection begins with something else.</exception>
    public static async Task<ClientConnection> Read(Stream stream, ClientConnection direct, CancellationToken cancel)
    {
        var start = await ReadExactly(stream, Signature.Length, cancel);
        if (start.AsSpan().StartsWith("PROXY "u8)) return ParseLine(await ReadLine(stream, start, cancel), direct);
        if (!start.AsSpan().SequenceEqual(Signature)) throw Invalid();

        var head = await ReadExactly(stream, 4, cancel);
        var body = await ReadExactly(stream, BinaryPrimitives.ReadUInt16BigEndian(head.AsSpan(2)), cancel);
        return (head[0], head[1]) switch
        {
            (ProxyCommand, TcpOverIp4) => ParseBlock(body, addressBytes: 4),
            (ProxyCommand, TcpOverIp6) => ParseBlock(body, addressBytes: 16),
            (ProxyCommand or LocalCommand, _) => direct,
            _ => throw Invalid(),
        };
    }

    public static byte[] Write(ClientConnection client)
    {
        var source = client.Source.Address;
        var destination = client.Destination.Address;
        var isIp4 = source.AddressFamily == AddressFamily.InterNetwork && destination.AddressFamily == AddressFamily.InterNetwork;
        var addresses = isIp4 ? $"TCP4 {source} {destination}" : $"TCP6 {source.MapToIPv6()} {destination.MapToIPv6()}";
        return Encoding.ASCII.GetBytes($"PROXY {addresses} {client.Source.Port} {client.Destination.Port}\r\n");
    }

    private static async Task<byte[]> ReadExactly(Stream stream, int count, CancellationToken cancel)
    {
        var bytes = new byte[count];
        await stream.ReadExactlyAsync(bytes, cancel);
        return bytes;
    }

    private static async Task<string> ReadLine(Stream stream, byte[] start, CancellationToken cancel)
    {
        List<byte> line = [.. start];
        while (line[^1] != '\n')
        {
            if (line.Count >= MaxLineBytes) throw Invalid();
            line.AddRange(await ReadExactly(stream, 1, cancel));
        }

        return Encoding.ASCII.GetString([.. line]).TrimEnd('\r', '\n');
    }

    private static ClientConnection ParseLine(string line, ClientConnection direct) => line.Split(' ') switch
    {
        [_, "UNKNOWN", ..] => direct,
        [_, "TCP4" or "TCP6", var source, var destination, var from, var to] => new(ParseEnd(source, from), ParseEnd(destination, to)),
        _ => throw Invalid(),
    };

    private static IPEndPoint ParseEnd(string address, string port) =>
        IPAddress.TryParse(address, out var ip) && ushort.TryParse(port, CultureInfo.InvariantCulture, out var number)
            ? new(Sockets.Unmapped(ip), number)
            : throw Invalid();

    private static ClientConnection ParseBlock(ReadOnlySpan<byte> body, int addressBytes)
    {
        var portsAt = 2 * addressBytes;
        if (body.Length < portsAt + 4) throw Invalid();

        var source = Sockets.Unmapped(new IPAddress(body[..addressBytes]));
        var destination = Sockets.Unmapped(new IPAddress(body[addressBytes..portsAt]));
        return new(
            new(source, BinaryPrimitives.ReadUInt16BigEndian(body[portsAt..])),
            new(destination, BinaryPrimitives.ReadUInt16BigEndian(body[(portsAt + 2)..])),
            SaysTls(body[(portsAt + 4)..]));
    }

    private static bool SaysTls(ReadOnlySpan<byte> fields)
    {
        while (fields.Length > FieldHeadBytes)
        {
            if (fields[0] == TlsField) return (fields[FieldHeadBytes] & 1) != 0;

            var length = FieldHeadBytes + BinaryPrimitives.ReadUInt16BigEndian(fields[1..]);
            fields = fields[Math.Min(length, fields.Length)..];
        }

        return false;
    }

    private static InvalidDataException Invalid() => new("expected a header of the PROXY protocol");
}
