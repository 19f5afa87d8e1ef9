using System.Text.RegularExpressions;

namespace MesosOrleans.Tasks;

/// <summary>The names that people read and type: shop/web#2 is copy 2 of a service, and shop/report#7 is run 7 of a job.</summary>
/// <remarks>Index 12 of that run is shop/report#7.12.</remarks>
internal static partial class TaskNames
{
    /// <summary>Returns null for a task that is no copy or run. A copy that release 0.1.1 started has no number in its ID.</summary>
    public static (string Work, long? Number, bool IsRun)? Parse(string taskId) =>
        Form().Match(taskId) is { Success: true, Groups: var parts }
        ? (parts["work"].Value.Replace('_', '/'),
            parts["run"].Success ? Convert.ToInt64(parts["run"].Value, 10)
            : parts["high"].Success ? Convert.ToInt64(parts["high"].Value + parts["low"].Value, 16)
            : null,
            parts["run"].Success)
        : null;

    public static string Of(string taskId, string otherwise) =>
        Parse(taskId) is var (work, number, _)
            ? work + (number is null ? "" : $"#{number}") + Index(taskId) + Suffix(taskId)
            : otherwise;

    /// <summary>The ID of a pod's copy, which its first main container has. The IDs of the other containers add their names.</summary>
    public static string CopyOf(string taskId) =>
        Form().Match(taskId).Groups["container"] is { Success: true } name ? taskId[..(name.Index - 1)] : taskId;

    public static string ExecutorOfPod(string copyId) => copyId + "._pod";

    // A time-based UUID (version 1) and a copy's (version 8) are unique at their start, and other kinds at their end.
    public static string ShortId(string id) =>
        Uuid().Match(id) is { Success: true, Value: var uuid } ? (uuid[14] is '1' or '8' ? uuid[..8] : uuid[^8..]) + Suffix(id) : id;

    private static string Index(string taskId) => Form().Match(taskId).Groups["index"] is { Success: true } index ? $".{index}" : "";

    private static string Suffix(string taskId) => CopyOf(taskId).Length is var end && end < taskId.Length ? ":" + taskId[(end + 1)..] : "";

    [GeneratedRegex(@"^(?<work>.+)\.(instance-(.{14}8(?<high>[0-9a-f]{3})-8(?<low>[0-9a-f]{3}).{13}|[0-9a-f-]{36})\._app"
        + @"|run-(?<run>[0-9]{1,18})-[0-9]+(-(?<index>[0-9]{1,9}))?\._job)\.[0-9]+(\.(?<container>[a-z0-9-]+))?$")]
    private static partial Regex Form();

    [GeneratedRegex("[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")]
    private static partial Regex Uuid();
}
