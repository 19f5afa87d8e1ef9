using System.Text;

namespace MesosOrleans.Hosting;

/// <summary>
/// Appends to a private file, and renames a full one to NAME.1, NAME.2 and so on. It opens the file anew for each line, so logrotate may
/// rename, truncate or delete it without a signal. .NET does not use O_APPEND, so an open file would go on at its old offset after a
/// truncation, behind a run of NULs.
/// </summary>
internal sealed class LogFileWriter(string path, long maxBytes = 10 << 20) : TextWriter
{
    private const int RotatedFiles = 4;

    public override Encoding Encoding { get; } = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);

    /// <summary>Closes a log that an earlier release has written. A link is left alone.</summary>
    public static void Restrict(string path)
    {
        if (OperatingSystem.IsWindows() || new FileInfo(path) is not { Exists: true, LinkTarget: null } file) return;

        var wanted = file.UnixFileMode & ModeOf(path);
        if (wanted != file.UnixFileMode) file.UnixFileMode = wanted;
    }

    public override void Write(char value) => Write(value.ToString());

    public override void WriteLine(string? value) => Write(value + NewLine);

    /// <summary>An empty text only creates or rotates the file.</summary>
    public override void Write(string? value)
    {
        var existing = new FileInfo(path);
        var isFull = existing.Exists && existing.Length >= maxBytes;
        if (isFull) Rotate();

        var options = new FileStreamOptions
        {
            Mode = FileMode.Append,
            Access = FileAccess.Write,
            Share = FileShare.ReadWrite | FileShare.Delete,
            BufferSize = 0,
        };
        if (!OperatingSystem.IsWindows() && (isFull || !existing.Exists)) options.UnixCreateMode = ModeOf(path);
        using var file = new FileStream(path, options);
        file.Write(Encoding.GetBytes(value ?? ""));
    }

    /// <summary>With a set-group-ID directory, an operator lets that group read the logs, as for a log shipper.</summary>
    private static UnixFileMode ModeOf(string path)
    {
        const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        if (OperatingSystem.IsWindows()) return OwnerOnly;

        var directory = File.GetUnixFileMode(Path.GetDirectoryName(Path.GetFullPath(path))!);
        return directory.HasFlag(UnixFileMode.SetGroup) ? OwnerOnly | UnixFileMode.GroupRead : OwnerOnly;
    }

    private void Rotate()
    {
        for (var age = RotatedFiles; age > 0; age--)
        {
            var newer = age == 1 ? path : $"{path}.{age - 1}";
            if (File.Exists(newer)) File.Move(newer, $"{path}.{age}", overwrite: true);
        }
    }
}
