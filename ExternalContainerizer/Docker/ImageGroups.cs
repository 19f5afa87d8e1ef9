using System.Formats.Tar;

namespace MesosOrleans.ExternalContainerizer.Docker;

/// <summary>
/// The engine looks a supplementary group up in the container's <c>/etc/group</c> by name first, at the start and at each exec. An image
/// with a group named <c>100</c> and the number 0 would thus give its task root's group on the machine.
/// </summary>
internal static class ImageGroups
{
    /// <summary>Whether numbers mean themselves in this image, and the task cannot change that.</summary>
    /// <param name="etc">The archive of the image's <c>/etc</c>.</param>
    /// <param name="uid">The task's user.</param>
    /// <param name="cancellation">Ends the read.</param>
    public static async Task<bool> AreTrustworthy(Stream etc, uint uid, CancellationToken cancellation)
    {
        await using var archive = new TarReader(etc);
        var directory = await archive.GetNextEntryAsync(copyData: false, cancellation);
        if (directory is not { EntryType: TarEntryType.Directory } || IsWritable(directory, uid)) return false;

        while (await archive.GetNextEntryAsync(copyData: false, cancellation) is { } entry)
        {
            if (entry.Name.TrimEnd('/') != "etc/group") continue;
            if (entry.EntryType != TarEntryType.RegularFile || IsWritable(entry, uid)) return false;
            if (entry.DataStream is null) return true;

            return !HasNumberAsName(entry.DataStream);
        }

        return true;
    }

    /// <summary>The group's bit also stands for an ACL that names the task's user.</summary>
    private static bool IsWritable(TarEntry entry, uint uid) =>
        entry.Uid == uid || entry.Mode.HasFlag(UnixFileMode.OtherWrite) || entry.Mode.HasFlag(UnixFileMode.GroupWrite);

    /// <summary>The engine reads bytes, whatever a byte order mark says.</summary>
    public static bool HasNumberAsName(Stream file)
    {
        using var text = new StreamReader(file, System.Text.Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
        return text.ReadToEnd().Split('\n').Any(HasNumberAsName);
    }

    /// <summary>Whatever the engine trims off a name, a letter stays.</summary>
    public static bool HasNumberAsName(string line)
    {
        var name = line.Split(':')[0];
        return !name.StartsWith('#') && name.Any(char.IsAsciiDigit) && !name.Any(char.IsAsciiLetter);
    }
}
