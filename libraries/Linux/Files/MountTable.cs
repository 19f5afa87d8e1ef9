using System.Globalization;
using System.Text;

namespace MesosOrleans.FileTrees;

/// <summary>One line of <c>/proc/PID/mountinfo</c>.</summary>
/// <param name="Point">Where the filesystem is mounted.</param>
/// <param name="Type">The filesystem's type, such as <c>cgroup2</c>.</param>
/// <param name="Options">The filesystem's own options, separated by commas.</param>
internal sealed record MountEntry(string Point, string Type, string Options);

/// <summary>Reads <c>/proc/PID/mountinfo</c>, as proc_pid_mountinfo(5) describes it.</summary>
internal static class MountTable
{
    private const int PointField = 4, OctalDigits = 3;

    /// <param name="pid">The process whose mount namespace counts, or null for this one.</param>
    public static List<MountEntry> Read(int? pid = null) =>
        Parse(File.ReadAllText($"/proc/{pid?.ToString(CultureInfo.InvariantCulture) ?? "self"}/mountinfo"));

    /// <summary>Reads lines like <c>36 35 98:0 /root /point rw shared:1 - cgroup cgroup rw,cpu</c>, and skips others.</summary>
    public static List<MountEntry> Parse(string text)
    {
        var entries = new List<MountEntry>();
        foreach (var line in text.Split('\n'))
        {
            if (line.Split(" - ", 2) is not [var ofMount, var ofFilesystem]) continue;

            var fields = ofMount.Split(' ');
            if (fields.Length > PointField && ofFilesystem.Split(' ') is [var type, _, var options, ..])
                entries.Add(new(Unescape(fields[PointField]), type, options));
        }

        return entries;
    }

    /// <summary>The kernel writes a space, tab, newline or backslash as a backslash and three octal digits.</summary>
    private static string Unescape(string field)
    {
        var parts = field.Split('\\');
        var path = new StringBuilder(parts[0]);
        foreach (var part in parts.AsSpan(1))
        {
            path.Append((char)Convert.ToInt32(part[..OctalDigits], 8)).Append(part.AsSpan(OctalDigits));
        }

        return path.ToString();
    }
}
