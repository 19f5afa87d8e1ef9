using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Containerizers.Isolators;

/// <summary>The disk that a directory takes: blocks, not lengths, each file once however many names it has.</summary>
internal static class DiskUsageStore
{
    /// <summary>Each level holds a descriptor and a stack frame.</summary>
    private const int MaxDepth = 1000;

    /// <summary>Bytes; links and mounts are not followed, and what vanishes or refuses while we look is passed over.</summary>
    /// <param name="directory">To measure.</param>
    /// <param name="minPerFile">What each file counts at least.</param>
    /// <param name="isLeftOut">Is asked about the name of each regular file at the top.</param>
    public static ulong Of(string directory, ulong minPerFile = 0, Predicate<string>? isLeftOut = null) =>
        Measure(() => DirectoryHandle.Open(directory), [], 0, minPerFile, isLeftOut);

    private static ulong Measure(
        Func<DirectoryHandle?> open, HashSet<FileLocation> seen, int depth, ulong minPerFile, Predicate<string>? isLeftOut = null)
    {
        var sum = 0UL;
        try
        {
            using var directory = open();
            foreach (var name in directory?.List() ?? [])
            {
                var path = new RawName($"{directory!.ProcPath}/{name.Bytes}");
                if (FileStatusStore.Of(path) is not { IsMountRoot: false } status) continue;
                if (status.Kind == FileKind.File && isLeftOut?.Invoke(name.Bytes) == true) continue;

                if (status.Links < 2 || seen.Add(status.Location)) sum += Math.Max(status.AllocatedBytes, minPerFile);

                var isDirectory = status.Kind == FileKind.Directory;
                if (isDirectory && depth < MaxDepth) sum += Measure(() => directory.OpenDirectory(name), seen, depth + 1, minPerFile);
            }
        }
        catch (IOException)
        {
            // The directory has vanished, or is closed to an agent that is not root.
        }

        return sum;
    }
}
