using System.Buffers.Binary;
using System.Text;

namespace MesosOrleans.Router.Names;

internal enum DnsType : ushort
{
    A = 1,
    Soa = 6,
    Aaaa = 28,
    Srv = 33,
    Opt = 41,
    Ixfr = 251,
    Axfr = 252,
    Any = 255,
}

/// <summary>What a client has said in its OPT record (RFC 6891).</summary>
internal sealed record EdnsOptions(int MaxDatagram, int Version);

/// <summary>The one question of a DNS message (RFC 1035, section 4.1).</summary>
/// <param name="Name">In lower case, without the last dot.</param>
/// <param name="Type">The type asked for.</param>
/// <param name="Class">The class asked for.</param>
/// <param name="Bytes">The question as it was sent. Some resolvers check that the answer repeats its letter case.</param>
/// <param name="Edns">Null without an OPT record.</param>
internal sealed record DnsQuery(string Name, DnsType Type, int Class, byte[] Bytes, EdnsOptions? Edns)
{
    public const int HeaderBytes = 12, Internet = 1;

    private const int MaxNameBytes = 255, MaxLabelBytes = 63, Pointer = 0xC0, RecordHeadBytes = 10;

    /// <summary>An OPT record and a signature.</summary>
    private const int MaxAdditional = 2;

    /// <summary>Returns null for anything but one well-formed question.</summary>
    public static DnsQuery? Parse(ReadOnlySpan<byte> message)
    {
        var additional = Number(message, 10);
        if (Number(message, 4) != 1 || Number(message, 6) != 0 || Number(message, 8) != 0 || additional > MaxAdditional) return null;

        List<string> labels = [];
        var at = SkipName(message, HeaderBytes, labels);
        if (at < 0 || at + 4 > message.Length) return null;

        var question = message[HeaderBytes..(at + 4)].ToArray();
        var query = new DnsQuery(string.Join('.', labels), (DnsType)Number(message, at), Number(message, at + 2), question, null);
        at += 4;
        for (var i = 0; i < additional; i++)
        {
            at = SkipName(message, at, null);
            if (at < 0 || at + RecordHeadBytes > message.Length) return null;
            if ((DnsType)Number(message, at) == DnsType.Opt) query = query with { Edns = new(Number(message, at + 2), message[at + 5]) };

            at += RecordHeadBytes + Number(message, at + 8);
        }

        return at <= message.Length ? query : null;
    }

    private static int Number(ReadOnlySpan<byte> message, int at) => BinaryPrimitives.ReadUInt16BigEndian(message[at..]);

    /// <summary>Returns the position after the name, or -1. A name that is read, and not only skipped, must not be compressed.</summary>
    private static int SkipName(ReadOnlySpan<byte> message, int start, List<string>? labels)
    {
        var at = start;
        while (at < message.Length && at - start < MaxNameBytes)
        {
            int length = message[at];
            if (length == 0) return at + 1;
            if (length >= Pointer && labels is null) return at + 2;
            if (length > MaxLabelBytes || at + 1 + length > message.Length) return -1;

            // A dot within a label must not make it pass for two.
            labels?.Add(Encoding.ASCII.GetString(message.Slice(at + 1, length)).Replace('.', '?').ToLowerInvariant());
            at += 1 + length;
        }

        return -1;
    }
}
