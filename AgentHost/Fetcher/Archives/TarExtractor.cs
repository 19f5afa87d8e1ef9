using MesosOrleans.AgentHost.Sandboxes;

namespace MesosOrleans.AgentHost.Fetcher.Archives;

/// <summary>
/// Unpacks a tar stream as GNU tar does. System.Formats.Tar is not used, because it garbles sparse files and names that are not UTF-8,
/// and refuses binary extended attributes.
/// </summary>
internal sealed class TarExtractor(UnpackedStream archive, SandboxTreeStore target)
{
    /// <summary>An extended header is read into memory, and a few compressed kilobytes can hold one of gigabytes.</summary>
    private const int ExtendedHeaderMax = 1 << 20;

    private PaxRecords? _global;

    // These three describe only the next entry.
    private byte[]? _pax;
    private RawName? _longName;
    private RawName? _longLinkTarget;

    public void Extract()
    {
        for (var header = ReadHeader(isFirst: true); header is not null; header = ReadHeader(isFirst: false))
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
                    Add(header, new PaxRecords(_pax, _global));
                    (_pax, _longName, _longLinkTarget) = (null, null, null);
                    break;
            }
        }

        if (_pax is not null || _longName is not null || _longLinkTarget is not null) throw new EndOfStreamException();
    }

    private void Add(TarHeader header, PaxRecords pax)
    {
        var name = pax.Name("GNU.sparse.name") ?? pax.Name("path") ?? _longName ?? header.Name;
        var linkTarget = pax.Name("linkpath") ?? _longLinkTarget ?? header.LinkTarget;
        var (path, size, modified) = (ArchivePath.Parse(name), pax.Number("size") ?? header.Size, pax.Modified ?? header.Modified);
        switch (header.Type)
        {
            case '5':
            case '0' or '\0' or '7' when name.Bytes.EndsWith('/'):
                target.AddDirectory(path, header.Mode, modified, replacesFile: true);
                break;
            case 'D': // A directory of an incremental archive. Its data lists the directory's files.
                target.AddDirectory(path, header.Mode, modified, replacesFile: true);
                archive.CopyExactly(Stream.Null, size);
                SkipPadding(size);
                break;
            case '0' or '\0' or '7' or 'S':
                target.AddFile(path, header.Mode, modified, file =>
                {
                    if (!SparseFile.TryCopy(header, pax, size, archive, file)) archive.CopyExactly(file, size);
                });
                SkipPadding(size);
                break;
            case '1':
                target.AddHardLink(path, ArchivePath.Parse(linkTarget));
                break;
            case '2':
                target.AddLink(path, linkTarget, modified);
                break;
            case '6':
                target.AddPipe(path, header.Mode, modified);
                break;
            default:
                throw new FetchException($"'{name}' in it is neither file, directory, link nor named pipe; pack the archive without it");
        }
    }

    /// <summary>Returns null at the end, which is a block of zeros or the end of the stream.</summary>
    private TarHeader? ReadHeader(bool isFirst)
    {
        var block = new byte[TarHeader.BlockSize];
        var isWhole = archive.ReadAtLeast(block, block.Length, throwOnEndOfStream: false) == block.Length;
        if ((isWhole || !isFirst) && !block.AsSpan().ContainsAnyExcept((byte)0)) return null;
        var header = new TarHeader(block);
        if (isWhole && header.HasValidChecksum) return header;
        throw new FetchException(isFirst
            ? "expected a tar archive, either plain or compressed with gzip, bzip2, xz or zstd"
            : "a header in it is truncated or has a wrong checksum");
    }

    private byte[] ReadExtended(TarHeader header)
    {
        if (header.Size > ExtendedHeaderMax) throw new FetchException($"a header in it has more than {ExtendedHeaderMax} bytes");
        var data = new byte[header.Size];
        archive.ReadExactly(data);
        SkipPadding(data.Length);
        return data;
    }

    private void SkipPadding(long size) => archive.CopyExactly(Stream.Null, -size & (TarHeader.BlockSize - 1));
}
