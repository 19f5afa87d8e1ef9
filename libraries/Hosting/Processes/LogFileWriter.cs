using System.Text;

namespace MesosOrleans.Hosting;

/// <summary>
/// Opens the file anew for each line, so logrotate may rename, truncate or delete it without a signal. .NET does not use O_APPEND, so an
/// open file would go on at its old offset after a truncation, behind a run of NULs.
/// </summary>
internal sealed class LogFileWriter(string path) : TextWriter
{
    public override Encoding Encoding { get; } = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);

    public override void Write(char value) => Write(value.ToString());

    public override void WriteLine(string? value) => Write(value + NewLine);

    public override void Write(string? value)
    {
        using var file = new FileStream(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        file.Write(Encoding.GetBytes(value ?? ""));
    }
}
