using System.IO.Hashing;
using MesosOrleans.FileTrees;
using static System.Buffers.Binary.BinaryPrimitives;

namespace MesosOrleans.AgentHost.Fetcher.Archives;

/// <summary>One file of a zip archive.</summary>
internal sealed record ZipEntry
{
    public required byte[] Name { get; init; }

    /// <summary>True if the archive was made for the file system of DOS and Windows.</summary>
    public bool IsFromDos { get; init; }

    public bool IsEncrypted { get; init; }

    public int Method { get; init; }

    /// <summary>The Unix mode in the upper half, and the DOS attributes in the lower half.</summary>
    public uint Attributes { get; init; }

    public FileTime Modified { get; init; }

    public uint Checksum { get; init; }

    public long Size { get; init; }

    public long CompressedSize { get; init; }

    public long DataOffset { get; init; }
}

/// <summary>
/// Reads a zip archive's central directory. ZipArchive is not used, because it hides the bytes of a name, the system that made an entry
/// and the entry's Unix time, and cannot read an archive that follows a script.
/// </summary>
internal static class ZipDirectory
{
    private const int EndLength = 22, Zip64EndLength = 56, Zip64LocatorLength = 20, CentralLength = 46, LocalLength = 30;
    private const int Zip64Field = 0x0001, UnixTimeField = 0x5455, OldUnixField = 0x5855, UnicodeNameField = 0x7075;

    /// <summary>The caller may move the file's position between entries.</summary>
    public static IEnumerable<ZipEntry> Read(Stream file)
    {
        var (position, end, prefix, count) = Locate(file);
        for (; position < end; count--) yield return ReadEntry(file, ref position, prefix);

        // Programs without Zip64 let the 16-bit count overflow.
        if (position != end || (ushort)count != 0) throw Damaged();
    }

    /// <summary>Finds the directory. Prefix is the number of bytes before the archive that its offsets leave out.</summary>
    private static (long Start, long End, long Prefix, long Count) Locate(Stream file)
    {
        var tailStart = Math.Max(0, file.Length - (ushort.MaxValue + EndLength + Zip64LocatorLength + Zip64EndLength));
        var tail = ReadAt(file, tailStart, (int)(file.Length - tailStart));
        var at = tail.Length < EndLength ? -1 : tail[..^(EndLength - 4)].LastIndexOf("PK\x05\x06"u8);
        if (at < 0) throw new FetchException("it is truncated or is not a zip archive");

        var end = tail[at..];
        if (ReadUInt16LittleEndian(end[4..]) is not (0 or ushort.MaxValue)) throw new FetchException("it is a part of a split archive");
        long count = ReadUInt16LittleEndian(end[10..]);
        long size = ReadUInt32LittleEndian(end[12..]), offset = ReadUInt32LittleEndian(end[16..]);
        if (at - Zip64LocatorLength - Zip64EndLength is >= 0 and var zip64 && tail[zip64..].StartsWith("PK\x06\x06"u8))
        {
            at = zip64;
            end = tail[at..];
            (count, size, offset) = (ReadInt64LittleEndian(end[32..]), ReadInt64LittleEndian(end[40..]), ReadInt64LittleEndian(end[48..]));
        }

        var start = tailStart + at - size;
        return start >= offset ? (start, start + size, start - offset, count) : throw Damaged();
    }

    private static ZipEntry ReadEntry(Stream file, ref long position, long prefix)
    {
        var header = ReadAt(file, position, CentralLength);
        if (!header.StartsWith("PK\x01\x02"u8)) throw Damaged();
        var name = ReadAt(file, file.Position, ReadUInt16LittleEndian(header[28..]));
        var extra = ReadAt(file, file.Position, ReadUInt16LittleEndian(header[30..]));
        position = file.Position + ReadUInt16LittleEndian(header[32..]);

        var zip64 = Field(extra, Zip64Field);
        var size = Widen(header[24..], ref zip64);
        var compressedSize = Widen(header[20..], ref zip64);
        var local = ReadAt(file, prefix + Widen(header[42..], ref zip64), LocalLength);
        if (!local.StartsWith("PK\x03\x04"u8)) throw Damaged();

        // No checksum covers a name, so its second copy is the only way to notice damage.
        if (!ReadAt(file, file.Position, ReadUInt16LittleEndian(local[26..])).SequenceEqual(name)) throw Damaged();
        var localExtra = ReadAt(file, file.Position, ReadUInt16LittleEndian(local[28..]));
        var unicode = Field(extra, UnicodeNameField);
        return new ZipEntry
        {
            Name = (unicode.Length > 5 && ReadUInt32LittleEndian(unicode[1..]) == Crc32.HashToUInt32(name) ? unicode[5..] : name).ToArray(),
            IsFromDos = header[5] == 0,
            IsEncrypted = (header[8] & 1) != 0,
            Method = ReadUInt16LittleEndian(header[10..]),
            Attributes = ReadUInt32LittleEndian(header[38..]),
            Modified = TimeOf(ReadUInt16LittleEndian(local[12..]), ReadUInt16LittleEndian(local[10..]), localExtra),
            Checksum = ReadUInt32LittleEndian(header[16..]),
            Size = size,
            CompressedSize = compressedSize,
            DataOffset = file.Position,
        };
    }

    /// <summary>Reads a 32-bit number. The largest value stands for the next number of the Zip64 field.</summary>
    private static long Widen(scoped ReadOnlySpan<byte> number, ref ReadOnlySpan<byte> zip64)
    {
        long value = ReadUInt32LittleEndian(number);
        if (value != uint.MaxValue || zip64.Length < sizeof(long)) return value;
        value = ReadInt64LittleEndian(zip64);
        zip64 = zip64[sizeof(long)..];
        return value;
    }

    private static FileTime TimeOf(int dosDate, int dosTime, ReadOnlySpan<byte> extra)
    {
        if (Field(extra, UnixTimeField) is { Length: >= 5 } unix && (unix[0] & 1) != 0 && ReadInt32LittleEndian(unix[1..]) >= 0)
            return new FileTime(ReadInt32LittleEndian(unix[1..]));
        if (Field(extra, OldUnixField) is { Length: >= 8 } old) return new FileTime(ReadUInt32LittleEndian(old[4..]));

        // The parts are added, because some programs write month 0 and day 0.
        var time = new DateTime(1980 + (dosDate >> 9), 1, 1, 0, 0, 0, DateTimeKind.Local).AddMonths(((dosDate >> 5) & 15) - 1)
            + new TimeSpan((dosDate & 31) - 1, dosTime >> 11, (dosTime >> 5) & 63, (dosTime & 31) * 2);
        return new FileTime(new DateTimeOffset(time).ToUnixTimeSeconds());
    }

    private static ReadOnlySpan<byte> Field(ReadOnlySpan<byte> extra, int id)
    {
        while (extra.Length >= 4 && 4 + ReadUInt16LittleEndian(extra[2..]) is var end && end <= extra.Length)
        {
            if (ReadUInt16LittleEndian(extra) == id) return extra[4..end];
            extra = extra[end..];
        }

        return [];
    }

    private static ReadOnlySpan<byte> ReadAt(Stream file, long position, int length)
    {
        var bytes = new byte[length];
        file.Position = position;
        file.ReadExactly(bytes);
        return bytes;
    }

    private static FetchException Damaged() => new("its list of files is damaged");
}
