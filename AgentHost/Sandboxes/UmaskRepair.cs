using MesosOrleans.Hosting;

namespace MesosOrleans.AgentHost.Sandboxes;

/// <summary>
/// Lets other users pass the directories above sandboxes and volumes, and not list them. Earlier releases left their modes to the umask.
/// </summary>
internal static partial class UmaskRepair
{
    // slaves/ID/frameworks/ID/executors/ID/runs and volumes/roles/ROLE. What lies below them belongs to tasks.
    private static readonly (string Name, int Depth)[] Trees = [("slaves", 6), ("volumes", 2)];

    public static void Run(string workDirectory, ILogger log)
    {
        var work = new DirectoryInfo(workDirectory);
        foreach (var (name, depth) in Trees)
        {
            if (new DirectoryInfo(Path.Combine(workDirectory, name)) is not { Exists: true } top || IsRight(top)) continue;
            if (!IsOpen(top) && !IsOpen(work)) LogClosed(log, workDirectory);
            try
            {
                Open(top, depth);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                LogClosed(log, top.FullName);
            }
        }
    }

    private static bool IsOpen(DirectoryInfo directory) => directory.UnixFileMode.HasFlag(UnixFileMode.OtherExecute);

    private static bool IsRight(DirectoryInfo directory) => (directory.UnixFileMode & ~UnixFileMode.SetGroup) == PrivateDirectory.Passable;

    // The top comes last, so the next start finishes an interrupted repair.
    private static void Open(DirectoryInfo directory, int depth)
    {
        var children = depth == 0 ? [] : directory.GetDirectories();

        // The other folders of "volumes" are private, or hold mount points of tasks.
        if (directory.Name == "volumes" && depth == 2) children = Array.FindAll(children, child => child.Name is "roles" or "links");
        foreach (var child in children.Where(one => one is { LinkTarget: null, Name: not "lost+found" })) Open(child, depth - 1);
        directory.UnixFileMode = PrivateDirectory.Passable | (directory.UnixFileMode & UnixFileMode.SetGroup);
    }

    [LoggerMessage(340, LogLevel.Warning, "Tasks of other users cannot pass {Directory} to reach their files; run 'chmod go+x' on it")]
    private static partial void LogClosed(ILogger log, string directory);
}
