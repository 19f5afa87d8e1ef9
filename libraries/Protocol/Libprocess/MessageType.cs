using MesosOrleans.Wire;

namespace MesosOrleans.Protocol.Libprocess;

/// <summary>The name under which libprocess carries a message, and its codec.</summary>
internal sealed record MessageType<T>(string Name, MessageCodec<T> Codec)
{
    public byte[] Write(T message) => Codec.ToProtobuf(message, Dialect.Libprocess);

    /// <exception cref="MessageException">The bytes are no such message.</exception>
    public T Read(ReadOnlyMemory<byte> body) => Codec.FromProtobuf(body.Span, Dialect.Libprocess);
}

internal static class MessageType
{
    public static MessageType<T> Internal<T>(string name, MessageCodec<T> codec) => new($"mesos.internal.{name}Message", codec);
}
