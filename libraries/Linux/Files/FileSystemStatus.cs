using System.Runtime.InteropServices;

namespace MesosOrleans.FileTrees;

/// <summary>The size and the free room of a file system (statvfs(3)). The available amounts leave out what is reserved for root.</summary>
internal readonly partial record struct FileSystemStatus(
    ulong Blocks, ulong AvailableBytes, ulong Inodes, ulong AvailableInodes, bool IsReadOnly)
{
    // Indexes into struct statvfs, the same on x64 and arm64.
    private const int BlockSizeAt = 1, BlocksAt = 2, AvailableBlocksAt = 4, InodesAt = 5, AvailableInodesAt = 7, FlagsAt = 9, Words = 16;
    private const ulong ReadOnlyFlag = 1;

    public ulong Bytes { get; init; }

    /// <summary>Returns null if the path cannot be reached.</summary>
    public static FileSystemStatus? Of(string path)
    {
        Span<ulong> words = stackalloc ulong[Words];
        if (statvfs(path, words) != 0) return null;

        var availableBytes = words[AvailableBlocksAt] * words[BlockSizeAt];
        var isReadOnly = (words[FlagsAt] & ReadOnlyFlag) != 0;
        return new FileSystemStatus(words[BlocksAt], availableBytes, words[InodesAt], words[AvailableInodesAt], isReadOnly)
        {
            Bytes = words[BlocksAt] * words[BlockSizeAt],
        };
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statvfs(string path, Span<ulong> result);
}
