using MesosOrleans.FileTrees;

namespace MesosOrleans.ExternalContainerizer.Docker;

/// <summary>
/// The engine mounts an image without <c>nodev</c>, and only the container's cgroup denies its device nodes. Another process of the same
/// user reaches them through <c>/proc/PID/root</c>, and could so open the machine's disk. The container's own <c>/dev</c> is no
/// protection, because it goes away with the container.
/// </summary>
internal static class ImageDevices
{
    /// <summary>The engine leaves out of an archive what it cannot name within the kernel's limit for a path.</summary>
    private const int MaxPathBytes = 3000;

    /// <summary>The group's bits may stand for an access control list.</summary>
    private const UnixFileMode NotOwners =
        UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    /// <summary><c>null</c>, <c>zero</c>, <c>full</c>, <c>random</c>, <c>urandom</c>, <c>tty</c> and <c>ptmx</c>.</summary>
    private static readonly ulong[] ForEverybody = [0x103, 0x105, 0x107, 0x108, 0x109, 0x500, 0x502];

    /// <summary>Returns what a user other than root may be able to open among a container's files, or null.</summary>
    public static string? FindProblem(Stream archive)
    {
        foreach (var member in new TarArchive(archive).Read(mayBeEmpty: true))
        {
            if (member.Name.Bytes.Length > MaxPathBytes) return $"a path of over {MaxPathBytes} bytes";
            if (MayBeOpened(member)) return $"the device node '{member.Name}'";
        }

        return null;
    }

    private static bool MayBeOpened(TarMember member)
    {
        if (member.Kind is not (TarKind.BlockDevice or TarKind.CharacterDevice)) return false;
        if (member.Kind == TarKind.CharacterDevice && ForEverybody.Contains(member.Device)) return false;

        return member.Uid != 0 || (member.Mode & NotOwners) != 0;
    }
}
