using System.Text;

namespace MesosOrleans.Libprocess;

/// <summary>A one-way message. An answer is a new message on a connection to <paramref name="From"/>.</summary>
/// <param name="From">The sender as it names itself. Nothing proves this.</param>
/// <param name="To">The ID of the receiving actor.</param>
/// <param name="Name">Usually the full name of the body's protobuf type.</param>
/// <param name="Body">May be empty.</param>
public sealed record Message(Pid From, string To, string Name, ReadOnlyMemory<byte> Body)
{
    /// <summary>The HTTP request, byte for byte as libprocess sends it. Some drivers read nothing else.</summary>
    public byte[] Encode()
    {
        var from = From.ToString();
        var head = $"POST /{To}/{Name} HTTP/1.1\r\nUser-Agent: libprocess/{from}\r\nLibprocess-From: {from}\r\n"
            + "Connection: Keep-Alive\r\nHost: \r\n" + (Body.IsEmpty ? "\r\n" : $"Transfer-Encoding: chunked\r\n\r\n{Body.Length:x}\r\n");
        var tail = Body.IsEmpty ? [] : "\r\n0\r\n\r\n"u8;
        var bytes = new byte[head.Length + Body.Length + tail.Length];
        Encoding.Latin1.GetBytes(head, bytes);
        Body.CopyTo(bytes.AsMemory(head.Length));
        tail.CopyTo(bytes.AsSpan(^tail.Length));
        return bytes;
    }
}
