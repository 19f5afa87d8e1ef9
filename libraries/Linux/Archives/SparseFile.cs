namespace MesosOrleans.FileTrees;

/// <summary>Unpacks a file with holes, in any of GNU tar's four formats. Each has a map: the offset and length of every region.</summary>
internal static class SparseFile
{
    /// <summary>Bounds a map's memory to 16 MiB.</summary>
    private const int NumbersMax = 2 << 20;

    private const int FieldLength = 12;

    /// <summary>Copies the entry's <paramref name="stored"/> bytes. Returns false, and reads nothing, if it is not sparse.</summary>
    public static bool TryCopy(TarHeader header, PaxRecords pax, long stored, Stream archive, Stream file)
    {
        var size = header.Type == 'S'
            ? TarHeader.Number(header.Block[483..495])
            : pax.Number("GNU.sparse.realsize") ?? pax.Number("GNU.sparse.size");
        var version = pax.Number("GNU.sparse.major") ?? 0;
        if (size is null && version == 0 && pax.SparseNumbers.Count == 0) return false;
        if (size is null || version > 1) throw Malformed();

        var map = header.Type == 'S' ? ReadGnuMap(header, archive) : version == 1 ? ReadTextMap(archive, ref stored) : pax.SparseNumbers;
        if (map.Count % 2 != 0) throw Malformed();
        for (var i = 0; i < map.Count; i += 2)
        {
            var (offset, length) = (map[i], map[i + 1]);

            // Programs disagree about the padding after a partial block, so only the last region may end in one.
            if (offset < file.Position || length > size - offset || length > stored) throw Malformed();
            if (length < stored && length % TarHeader.BlockSize != 0) throw Malformed();
            file.Position = offset;
            archive.CopyExactly(file, length);
            stored -= length;
        }

        if (stored != 0) throw Malformed();
        file.SetLength(size.Value);
        return true;
    }

    /// <summary>The map starts in the header. A flag after its fields says that it continues in another block.</summary>
    private static List<long> ReadGnuMap(TarHeader header, Stream archive)
    {
        var map = new List<long>();
        var block = new byte[TarHeader.BlockSize];
        for (var fields = header.Block[386..483]; map.Count <= NumbersMax; fields = block.AsSpan(0, 505))
        {
            for (var rest = fields[..^1]; rest is [not 0, ..]; rest = rest[FieldLength..]) map.Add(TarHeader.Number(rest[..FieldLength]));
            if (fields[^1] == 0) return map;
            archive.ReadExactly(block);
        }

        throw Malformed();
    }

    /// <summary>The data starts with the count of regions and the map, as decimal lines that are padded to a block.</summary>
    private static List<long> ReadTextMap(Stream archive, ref long stored)
    {
        var numbers = new List<long>();
        var block = new byte[TarHeader.BlockSize];
        var number = 0L;
        while (stored >= block.Length && numbers.Count <= NumbersMax)
        {
            archive.ReadExactly(block);
            stored -= block.Length;
            foreach (var digit in block)
            {
                if (digit != '\n')
                {
                    number = char.IsAsciiDigit((char)digit) ? checked((number * 10) + (digit - '0')) : throw Malformed();
                    continue;
                }

                numbers.Add(number);
                number = 0;
                if (numbers.Count - 1 == 2 * numbers[0]) return numbers[1..];
            }
        }

        throw Malformed();
    }

    private static IOException Malformed() => new("the map of a sparse file in it is malformed or too large");
}
