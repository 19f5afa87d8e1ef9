using System.Runtime.InteropServices;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Containerizers.Isolators;

/// <summary>The disk that a directory takes: blocks, not lengths, each file once however many names it has.</summary>
internal static unsafe partial class DiskUsageStore
{
    private const int CurrentDirectory = -100, NoFollow = 0x100, KindMask = 0xF000, DirectoryKind = 0x4000;
    private const uint BasicStats = 0x7FF;
    private const uint BlockSize = 512;

    /// <summary>Each level holds a descriptor and a stack frame.</summary>
    private const int MaxDepth = 1000;

    /// <summary>Bytes; links are not followed, and what vanishes or refuses while we look is passed over.</summary>
    public static ulong Of(string directory) => Measure(() => DirectoryHandle.Open(directory), [], 0);

    private static ulong Measure(Func<DirectoryHandle?> open, HashSet<(ulong Inode, ulong Device)> seen, int depth)
    {
        var sum = 0UL;
        try
        {
            using var directory = open();
            foreach (var name in directory?.List() ?? [])
            {
                var path = new RawName($"{directory!.ProcPath}/{name.Bytes}");
                if (Stat(CurrentDirectory, path.ToCString(), NoFollow, BasicStats, out var stat) != 0) continue;

                var identity = (stat.Inode, ((ulong)stat.DeviceMajor << 32) | stat.DeviceMinor);
                if (stat.Links < 2 || seen.Add(identity)) sum += stat.Blocks * BlockSize;

                var isDirectory = (stat.Mode & KindMask) == DirectoryKind;
                if (isDirectory && depth < MaxDepth) sum += Measure(() => directory.OpenDirectory(name), seen, depth + 1);
            }
        }
        catch (IOException)
        {
            // The directory has vanished, or is closed to an agent that is not root.
        }

        return sum;
    }

    [LibraryImport("libc", EntryPoint = "statx")]
    private static partial int Stat(int directory, ReadOnlySpan<byte> path, int flags, uint mask, out Statx stat);

    // struct statx, the same on every architecture.
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private readonly struct Statx
    {
        [FieldOffset(16)]
        public readonly uint Links;

        [FieldOffset(28)]
        public readonly ushort Mode;

        [FieldOffset(32)]
        public readonly ulong Inode;

        [FieldOffset(48)]
        public readonly ulong Blocks;

        [FieldOffset(136)]
        public readonly uint DeviceMajor;

        [FieldOffset(140)]
        public readonly uint DeviceMinor;
    }
}
