namespace MesosOrleans.FileTrees;

/// <summary>One header block of the v7, ustar, pax or GNU format.</summary>
internal sealed class TarHeader(byte[] block)
{
    public const int BlockSize = 512;

    private const int ChecksumStart = 148, ChecksumEnd = 156;

    public ReadOnlySpan<byte> Block => block;

    public char Type => (char)block[156];

    /// <summary>Only ustar and pax have a name prefix. GNU's format keeps other fields in its place.</summary>
    public RawName Name => Block[257..].StartsWith("ustar\0"u8) && block[345] != 0
        ? new RawName($"{Text(Block[345..500]).Bytes}/{Text(Block[..100]).Bytes}")
        : Text(Block[..100]);

    public RawName LinkTarget => Text(Block[157..257]);

    public UnixFileMode Mode => (UnixFileMode)Number(Block[100..108]);

    public long Uid => Number(Block[108..116]);

    public long Gid => Number(Block[116..124]);

    /// <summary>The device's major and minor number as Linux's <c>dev_t</c>.</summary>
    public ulong Device => (ulong)((Number(Block[329..337]) << 8) | (Minor & 0xFF) | ((Minor & ~0xFF) << 12));

    private long Minor => Number(Block[337..345]);

    public long Size => Number(Block[124..136]);

    public FileTime Modified => new(Number(Block[136..148]));

    public bool HasValidChecksum
    {
        get
        {
            // Some old programs summed signed bytes.
            var (unsigned, signed) = (0, 0);
            for (var i = 0; i < BlockSize; i++)
            {
                var value = i is >= ChecksumStart and < ChecksumEnd ? (byte)' ' : block[i];
                unsigned += value;
                signed += (sbyte)value;
            }

            return Octal(Block[ChecksumStart..ChecksumEnd]) is { } stored && (stored == unsigned || stored == signed);
        }
    }

    public static bool IsAtStartOf(Stream file)
    {
        var first = new byte[BlockSize];
        var count = file.ReadAtLeast(first, BlockSize, throwOnEndOfStream: false);
        file.Position = 0;
        return count == BlockSize && new TarHeader(first).HasValidChecksum;
    }

    /// <summary>Reads a field up to its first NUL.</summary>
    public static RawName Text(ReadOnlySpan<byte> bytes) => RawName.Of(bytes.IndexOf((byte)0) is >= 0 and var end ? bytes[..end] : bytes);

    /// <summary>Reads an octal number, or GNU's base 256 for large and negative values.</summary>
    public static long Number(ReadOnlySpan<byte> bytes)
    {
        if (bytes[0] is not (0x80 or 0xFF)) return Octal(bytes) ?? throw new IOException("a header in it has a malformed number");
        var value = bytes[0] == 0xFF ? -1L : 0;
        foreach (var digit in bytes[1..]) value = checked((value * 256) + digit);
        return value;
    }

    private static long? Octal(ReadOnlySpan<byte> bytes)
    {
        var value = 0L;
        foreach (var digit in bytes.TrimStart("\0 "u8))
        {
            if (digit is 0 or (byte)' ') break;
            if (digit is < (byte)'0' or > (byte)'7') return null;
            value = (value * 8) + (digit - '0');
        }

        return value;
    }
}
