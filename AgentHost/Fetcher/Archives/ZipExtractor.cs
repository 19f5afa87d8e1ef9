using System.IO.Compression;
using System.IO.Hashing;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using MesosOrleans.FileTrees;
using SharpCompress.Compressors.Deflate64;

namespace MesosOrleans.AgentHost.Fetcher.Archives;

/// <summary>Unpacks a zip archive as Info-ZIP's <c>unzip -o</c> does.</summary>
internal static partial class ZipExtractor
{
    private const int Stored = 0, Deflate = 8, Deflate64 = 9, Bzip2 = 12;
    private const int TypeMask = 0xF000, LinkType = 0xA000, PermissionMask = 0x1FF;
    private const int DosReadOnly = 1, DosCodePage = 850;
    private const UnixFileMode FileDefault = (UnixFileMode)0x1A4; // rw-r--r--
    private const UnixFileMode DirectoryDefault = (UnixFileMode)0x1ED; // rwxr-xr-x

    public static void Extract(Stream archive, SandboxTreeStore target, FetchBudget budget, CancellationToken cancel)
    {
        foreach (var entry in ZipDirectory.Read(archive))
        {
            cancel.ThrowIfCancellationRequested();
            var name = NameOf(entry);
            var path = ArchivePath.Parse(name);
            if (name.Bytes.EndsWith('/'))
            {
                target.AddDirectory(path, ModeOf(entry, DirectoryDefault), entry.Modified, replacesFile: false);
            }
            else if (((entry.Attributes >> 16) & TypeMask) == LinkType && entry.Size > 0)
            {
                if (entry.Size > ArchivePath.LengthMax) throw new FetchException($"the target of the link '{name}' in it is too long");
                using var linkTarget = new MemoryStream();
                Copy(archive, entry, linkTarget, budget, cancel);
                target.AddLink(path, RawName.Of(linkTarget.ToArray()), entry.Modified);
            }
            else
            {
                // Every other type is a file: zip marks what it read from standard input as a pipe.
                target.AddFile(path, ModeOf(entry, FileDefault), entry.Modified, file => Copy(archive, entry, file, budget, cancel));
            }
        }
    }

    private static void Copy(Stream archive, ZipEntry entry, Stream target, FetchBudget budget, CancellationToken cancel)
    {
        if (entry.IsEncrypted) throw new FetchException($"'{NameOf(entry)}' in it is encrypted");
        archive.Position = entry.DataOffset;
        using var data = new Slice(archive, entry.CompressedSize);
        using var decompressed = entry.Method switch
        {
            Stored => data,
            Deflate => new DeflateStream(data, CompressionMode.Decompress),
            Deflate64 => new Deflate64Stream(data, SharpCompress.Compressors.CompressionMode.Decompress),
            Bzip2 => Decompression.Bzip2Member(data),
            _ => throw new FetchException($"'{NameOf(entry)}' in it has compression method {entry.Method}; use deflate or bzip2"),
        };
        using var content = new UnpackedStream(decompressed, budget, cancel);
        var checksum = new Crc32();
        content.CopyExactly(target, entry.Size, checksum.Append);
        if (content.ReadByte() >= 0 || checksum.GetCurrentHashAsUInt32() != entry.Checksum)
            throw new FetchException($"'{NameOf(entry)}' in it has a wrong size or checksum");
    }

    private static UnixFileMode ModeOf(ZipEntry entry, UnixFileMode fallback)
    {
        var mode = (UnixFileMode)((entry.Attributes >> 16) & PermissionMask);
        if (mode != UnixFileMode.None) return mode;
        return (entry.Attributes & DosReadOnly) == 0 ? fallback : fallback & ~UnixFileMode.UserWrite;
    }

    private static RawName NameOf(ZipEntry entry)
    {
        var name = RawName.Of(entry.Name).Bytes;
        if (entry.IsFromDos && !Utf8.IsValid(entry.Name))
        {
            // unzip converts the DOS code page to Latin-1.
            var converted = CodePagesEncodingProvider.Instance.GetEncoding(DosCodePage)!.GetString(entry.Name);
            if (converted.All(c => c <= byte.MaxValue)) name = converted;
        }

        if (entry.IsFromDos && !name.Contains('/', StringComparison.Ordinal)) name = name.Replace('\\', '/');
        return new RawName(DroppedByUnzip().Replace(name, ""));
    }

    /// <summary>Matches unprintable bytes and a VMS version number.</summary>
    [GeneratedRegex(@"[\x01-\x1F\x7F\xFF]|;[0-9]*\z")]
    private static partial Regex DroppedByUnzip();

    /// <summary>The next bytes of a stream, which stays open.</summary>
    private sealed class Slice(Stream inner, long remaining) : ForwardStream
    {
        protected override int ReadSome(Span<byte> buffer)
        {
            var count = inner.Read(buffer[..(int)Math.Min(buffer.Length, remaining)]);
            remaining -= count;
            return count;
        }
    }
}
