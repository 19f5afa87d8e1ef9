using System.Formats.Tar;
using System.Text;

namespace MesosOrleans.ExternalContainerizer.Docker;

/// <summary>What the device nodes in an archive of an image allow.</summary>
/// <param name="Problem">What a user other than root may be able to open, or null.</param>
/// <param name="HasCovered">True if further ones are harmless only because the container's own <c>/dev</c> covers them.</param>
internal sealed record DeviceFinding(string? Problem, bool HasCovered);

/// <summary>
/// The engine mounts an image without <c>nodev</c>, and only the container's cgroup denies its device nodes. Another process of the same
/// user reaches them through <c>/proc/PID/root</c>, and could so open the machine's disk.
/// </summary>
internal static class ImageDevices
{
    /// <summary>The engine leaves out of an archive what it cannot name within the kernel's limit for a path.</summary>
    private const int MaxPathBytes = 3000;

    private const UnixFileMode OfGroup = UnixFileMode.GroupRead | UnixFileMode.GroupWrite;
    private const UnixFileMode OfOthers = UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    /// <param name="archive">The files of a container.</param>
    /// <param name="isRoot">True if the archive begins at the root, and false for a volume.</param>
    /// <param name="cancellation">Ends the read.</param>
    public static async Task<DeviceFinding> Examine(Stream archive, bool isRoot, CancellationToken cancellation)
    {
        await using var reader = new TarReader(archive);
        HashSet<string> covered = [];
        while (await reader.GetNextEntryAsync(copyData: false, cancellation) is { } entry)
        {
            var isCovered = isRoot && entry.Name.StartsWith("dev/", StringComparison.Ordinal);
            var isLinkToNode = entry.EntryType == TarEntryType.HardLink && covered.Contains(entry.LinkName);
            if (Encoding.UTF8.GetByteCount(entry.Name) > MaxPathBytes) return new($"a path of over {MaxPathBytes} bytes", false);
            if (!isLinkToNode && !MayBeOpened(entry)) continue;
            if (!isCovered) return new($"the device node '{entry.Name}'", false);

            covered.Add(entry.Name);
        }

        return new(null, covered.Count > 0);
    }

    /// <summary>The group's bits may stand for an access control list.</summary>
    private static bool MayBeOpened(TarEntry entry) =>
        entry is PosixTarEntry { EntryType: TarEntryType.BlockDevice or TarEntryType.CharacterDevice } node
        && !IsForEverybody(node)
        && (node.Uid != 0 || (node.Mode & (OfGroup | OfOthers)) != 0);

    /// <summary><c>null</c>, <c>zero</c>, <c>full</c>, <c>random</c>, <c>urandom</c>, <c>tty</c> and <c>ptmx</c>.</summary>
    private static bool IsForEverybody(PosixTarEntry node) =>
        node.EntryType == TarEntryType.CharacterDevice
        && (node.DeviceMajor, node.DeviceMinor) is (1, 3 or 5 or 7 or 8 or 9) or (5, 0 or 2);
}
