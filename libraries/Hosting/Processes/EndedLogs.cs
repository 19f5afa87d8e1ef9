using System.Text.RegularExpressions;

namespace MesosOrleans.Hosting;

/// <summary>Bounds the files that ended processes have left in <c>--log_dir</c>, and closes them to other users.</summary>
internal static partial class EndedLogs
{
    private const int MaxFiles = 20;
    private const long MaxBytes = 100 << 20;

    /// <summary>Keeps the newest files. A failure is ignored, because the next start tries again.</summary>
    public static void Trim(string directory, string program)
    {
        try
        {
            var ended = new DirectoryInfo(directory).GetFiles($"{program}.*").Where(IsOfEndedProcess);
            var bytes = 0L;
            foreach (var (index, file) in ended.OrderByDescending(file => file.LastWriteTimeUtc).Index())
            {
                bytes += file.Length;
                if (index >= MaxFiles || (index > 0 && bytes > MaxBytes)) file.Delete();
                else LogFileWriter.Restrict(file.FullName);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Another process with the same directory may have deleted a file.
        }
    }

    private static bool IsOfEndedProcess(FileInfo file) =>
        file.LinkTarget is null && Name().Match(file.Name) is { Success: true } name && !Directory.Exists($"/proc/{name.Groups[1].Value}");

    [GeneratedRegex(@"^[a-z]+\.([0-9]+)\.log(\.[0-9]+)?$")]
    private static partial Regex Name();
}
