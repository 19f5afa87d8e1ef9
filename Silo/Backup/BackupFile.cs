using System.Security.Cryptography;
using MesosOrleans.FileTrees;
using MesosOrleans.Registrar;
using MesosOrleans.Silo.ReplicatedLog;
using MesosOrleans.Storage;

namespace MesosOrleans.Silo.Backup;

/// <summary>A header line, a version byte, a snapshot of the registry as one log entry, and the SHA-256 of all that.</summary>
internal static class BackupFile
{
    private const byte Version = 1;

    private static ReadOnlySpan<byte> Header => "MesosOrleans backup\n"u8;

    /// <summary>Replaces an earlier backup only when the new one is on disk, and never replaces another kind of file.</summary>
    public static void Write(string path, Registry registry)
    {
        if (Path.Exists(path) && !IsBackup(path))
        {
            throw new StoreException($"{path} exists and is not a backup; name another file, or delete this one first");
        }

        if (Path.GetDirectoryName(Path.GetFullPath(path)) is var folder && !Directory.Exists(folder))
        {
            throw new StoreException($"the directory {folder} does not exist; create it, or name another file");
        }

        byte[] content = [.. Header, Version, .. Snapshot(registry).Span, .. new byte[SHA256.HashSizeInBytes]];
        var end = content.Length - SHA256.HashSizeInBytes;
        SHA256.HashData(content.AsSpan(0, end), content.AsSpan(end));
        AtomicFile.Write(path, content, AtomicFile.OwnerOnly, AtomicWrite.Flush | AtomicWrite.UniqueDraft);
    }

    /// <exception cref="StoreException">The file is missing, damaged, or of a newer version.</exception>
    public static Registry Read(string path)
    {
        if (!IsBackup(path))
        {
            var problem = Path.Exists(path) ? "is not a backup" : "does not exist";
            throw new StoreException($"{path} {problem}; name a file that 'mesos backup' wrote");
        }

        var bytes = File.ReadAllBytes(path);
        var end = bytes.Length - SHA256.HashSizeInBytes;
        if (end <= Header.Length || !bytes.AsSpan(end).SequenceEqual(SHA256.HashData(bytes.AsSpan(0, end))))
        {
            throw new StoreException($"{path} is damaged: its checksum does not match. Nothing was restored; use another backup");
        }

        return bytes[Header.Length] == Version
            ? RegistryReplay.Replay([OfflineRegistry.Entries.Decode(bytes.AsMemory((Header.Length + 1)..end))], truncated: true).Registry
            : throw new StoreException($"{path} has backup format {bytes[Header.Length]}; restore it with the version that wrote it");
    }

    private static ReadOnlyMemory<byte> Snapshot(Registry registry)
    {
        using var snapshot = new RegistrySnapshot(registry, Guid.NewGuid(), itemsPerPiece: int.MaxValue / 2);
        return OfflineRegistry.Entries.Encode(snapshot.Next());
    }

    private static bool IsBackup(string path)
    {
        // Pipes and devices have no length, and opening one could block.
        if (new FileInfo(path) is not { Exists: true, Length: > 0 })
        {
            return false;
        }

        using var file = File.OpenRead(path);
        Span<byte> start = stackalloc byte[Header.Length];
        return start[..file.ReadAtLeast(start, start.Length, throwOnEndOfStream: false)].SequenceEqual(Header);
    }
}
