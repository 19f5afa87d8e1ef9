using System.Buffers.Binary;
using System.Text;

namespace MesosOrleans.ZooKeeper;

/// <summary>Writes Jute, ZooKeeper's encoding: big-endian numbers, and buffers that begin with their length.</summary>
internal sealed class JuteWriter
{
    private readonly List<byte> _bytes = [];

    public JuteWriter Int(int value) => Raw([(byte)(value >> 24), (byte)(value >> 16), (byte)(value >> 8), (byte)value]);

    public JuteWriter Long(long value) => Int((int)(value >> 32)).Int((int)value);

    public JuteWriter Bool(bool value) => Raw([Convert.ToByte(value)]);

    public JuteWriter Buffer(ReadOnlySpan<byte> value) => Int(value.Length).Raw(value);

    public JuteWriter Text(string value) => Buffer(Encoding.UTF8.GetBytes(value));

    public JuteWriter Raw(ReadOnlySpan<byte> value)
    {
        _bytes.AddRange(value);
        return this;
    }

    public byte[] ToArray() => [.. _bytes];
}

/// <summary>Reads Jute. A truncated packet throws <see cref="IOException"/>.</summary>
internal sealed class JuteReader(byte[] packet)
{
    private int _position;

    public int Int() => BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)));

    public long Long() => BinaryPrimitives.ReadInt64BigEndian(Take(sizeof(long)));

    public bool Bool() => Take(1)[0] != 0;

    /// <summary>A null buffer has the length -1, and is read as empty.</summary>
    public byte[] Buffer() => Take(Math.Max(0, Int())).ToArray();

    public string Text() => Encoding.UTF8.GetString(Buffer());

    public ReadOnlySpan<byte> Take(int count)
    {
        if (count > packet.Length - _position)
        {
            throw new IOException("ZooKeeper's answer is truncated");
        }

        _position += count;
        return packet.AsSpan(_position - count, count);
    }
}
