namespace MesosOrleans.FileTrees;

/// <summary>
/// Reads a tar stream as GNU tar does. System.Formats.Tar is not used, because it garbles sparse files and names that are not UTF-8,
/// and refuses binary extended attributes.
/// </summary>
internal sealed class TarArchive(Stream archive)
{
    /// <summary>An extended header is read into memory, and a few compressed kilobytes can hold one of gigabytes.</summary>
    private const int ExtendedHeaderMax = 1 << 20;

    private PaxRecords? _global;

    // These three describe only the next entry.
    private byte[]? _pax;
    private RawName? _longName;
    private RawName? _longLinkTarget;

    /// <summary>A member's content can be read only until the next member is asked for.</summary>
    /// <exception cref="IOException">The archive is damaged.</exception>
    public IEnumerable<TarMember> Read(bool mayBeEmpty = false)
    {
        for (var header = ReadHeader(isFirst: !mayBeEmpty); header is not null; header = ReadHeader(isFirst: false))
        {
            switch (header.Type)
            {
                case 'g':
                    _global = new PaxRecords(ReadExtended(header), null);
                    break;
                case 'x' or 'X':
                    _pax = ReadExtended(header);
                    break;
                case 'L':
                    _longName = TarHeader.Text(ReadExtended(header));
                    break;
                case 'K':
                    _longLinkTarget = TarHeader.Text(ReadExtended(header));
                    break;
                case 'V': // A volume label.
                    ReadExtended(header);
                    break;
                default:
                    var member = new TarMember(header, new PaxRecords(_pax, _global), _longName, _longLinkTarget, archive);
                    yield return member;
                    if (!member.IsRead) archive.CopyExactly(Stream.Null, member.StoredBytes);
                    SkipPadding(member.StoredBytes);
                    (_pax, _longName, _longLinkTarget) = (null, null, null);
                    break;
            }
        }

        if (_pax is not null || _longName is not null || _longLinkTarget is not null) throw new EndOfStreamException();
    }

    /// <summary>Returns null at the end, which is a block of zeros or the end of the stream.</summary>
    private TarHeader? ReadHeader(bool isFirst)
    {
        var block = new byte[TarHeader.BlockSize];
        var isWhole = archive.ReadAtLeast(block, block.Length, throwOnEndOfStream: false) == block.Length;
        if ((isWhole || !isFirst) && !block.AsSpan().ContainsAnyExcept((byte)0)) return null;
        var header = new TarHeader(block);
        if (isWhole && header.HasValidChecksum) return header;
        throw new IOException(isFirst
            ? "expected a tar archive, either plain or compressed with gzip, bzip2, xz or zstd"
            : "a header in it is truncated or has a wrong checksum");
    }

    private byte[] ReadExtended(TarHeader header)
    {
        if (header.Size > ExtendedHeaderMax) throw new IOException($"a header in it has more than {ExtendedHeaderMax} bytes");
        var data = new byte[header.Size];
        archive.ReadExactly(data);
        SkipPadding(data.Length);
        return data;
    }

    private void SkipPadding(long size) => archive.CopyExactly(Stream.Null, -size & (TarHeader.BlockSize - 1));
}
