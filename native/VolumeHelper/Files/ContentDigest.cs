using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.FileTrees;

namespace MesosOrleans.VolumeHelpers;

/// <summary>
/// Digests the names, attributes and contents of volumes. The hashes of a move's live pass are kept in a file, so that its final pass
/// reads only the files that have changed. The hash finds accidents, and need not resist an attacker: the service owns both sides.
/// </summary>
internal sealed class ContentDigest(string cacheFile)
{
    private readonly Dictionary<ulong, UInt128> _known = Load(cacheFile);
    private readonly byte[] _buffer = new byte[1 << 20];
    private readonly XxHash128 _content = new();

    /// <summary>Hashes the files that have not changed since <paramref name="began"/>, and stores the hashes.</summary>
    public void Remember(string[] volumes, long? began)
    {
        foreach (var entry in volumes.SelectMany(TreeWalk.Of).Where(entry => entry.IsFile))
        {
            if (began is { } since && entry.MayHaveChangedSince(since)) continue;

            try
            {
                _known[KeyOf(entry)] = Read(entry);
            }
            catch (IOException)
            {
                // The file is in use. The final pass reads it, or reports it.
            }
        }

        File.WriteAllBytes(cacheFile, MemoryMarshal.AsBytes<KeyValuePair<ulong, UInt128>>([.. _known]));
    }

    /// <summary>Whether the live pass has seen this very file at this path.</summary>
    public bool Knows(TreeEntry entry) => _known.ContainsKey(KeyOf(entry));

    public string Of(string[] volumes)
    {
        var digest = new XxHash128();
        foreach (var (index, volume) in volumes.Index())
        {
            foreach (var entry in TreeWalk.Of(volume))
            {
                digest.Append(Encoding.Latin1.GetBytes($"{index} {entry.Path.Bytes}\0{Describe(entry)}\0"));
            }
        }

        return Convert.ToHexStringLower(digest.GetCurrentHash());
    }

    private static Dictionary<ulong, UInt128> Load(string file) =>
        new(File.Exists(file) ? MemoryMarshal.Cast<byte, KeyValuePair<ulong, UInt128>>(File.ReadAllBytes(file)).ToArray() : []);

    /// <summary>Any write changes a file's ctime, which no program can set.</summary>
    private static ulong KeyOf(TreeEntry entry)
    {
        var status = entry.Status;
        return XxHash3.HashToUInt64(
            Encoding.Latin1.GetBytes($"{entry.Path.Bytes}\0{status.Location.Inode} {status.ChangedNanoseconds} {status.Size}"));
    }

    private string Describe(TreeEntry entry)
    {
        var status = entry.Status;

        // Only root's rsync keeps the owners.
        var owner = Environment.IsPrivilegedProcess ? $"{status.UserId}:{status.GroupId}" : "";
        var content = status.Kind switch
        {
            FileKind.File => $"{status.Size} {status.Links} {status.ModifiedSeconds} {HashOf(entry)}",
            FileKind.Link => entry.Parent.ReadRawLink(entry.Name)?.Bytes,
            _ => null,
        };
        return $"{(int)status.Kind} {(int)status.Mode} {owner} {content}";
    }

    private UInt128 HashOf(TreeEntry entry) => _known.TryGetValue(KeyOf(entry), out var hash) ? hash : Read(entry);

    private UInt128 Read(TreeEntry entry)
    {
        using var file = entry.Parent.OpenFile(entry.Name);
        _content.Reset();
        long offset = 0;
        for (int count; offset < entry.Status.Size && (count = RandomAccess.Read(file, _buffer, offset)) > 0; offset += count)
        {
            _content.Append(_buffer.AsSpan(0, count));
        }

        return _content.GetCurrentHashAsUInt128();
    }
}
