using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Sandboxes;

/// <summary>Makes and reads sandboxes.</summary>
internal static class SandboxStore
{
    private const UnixFileMode OwnersOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly string[] Levels = ["slaves", "frameworks", "executors", "runs"];

    /// <summary>Makes the directory, which is its owner's alone, and points the link at it.</summary>
    public static void Create(SandboxPath sandbox, bool isLatest = true)
    {
        // Each user has to get through to its own sandbox, and must not list the others.
        Hosting.PrivateDirectory.CreatePassable(sandbox.Runs);
        Directory.CreateDirectory(sandbox.Directory, OwnersOnly);
        if (!isLatest) return;
        try
        {
            File.CreateSymbolicLink(sandbox.Latest, sandbox.Container.Value);
        }
        catch (IOException) when (Directory.Exists(sandbox.Latest) || File.Exists(sandbox.Latest))
        {
            // A task of this ID ran before.
            AtomicFile.Link(sandbox.Latest, sandbox.Container.Value, AtomicWrite.UniqueDraft);
        }
    }

    public static void CreateInput(SandboxPath sandbox)
    {
        using var directory = DirectoryHandle.Open(sandbox.Directory);
        directory.CreatePipe(RawName.Of(Launcher.InputPipe.Name));
    }

    /// <summary>
    /// Each directory of a slave, a framework, an executor or a run below a work directory, after those in it: its full path, and when it or the newest of these was modified.
    /// Reads the disk as it is enumerated, and changes nothing.
    /// </summary>
    /// <param name="workDirectory">Full path.</param>
    /// <param name="unreadable">Given the path of one that cannot be listed, and why; the others come all the same.</param>
    public static IEnumerable<(string Path, DateTimeOffset Modified)> Survey(string workDirectory, Action<string, string> unreadable) =>
        Survey(workDirectory, 0, unreadable).SkipLast(1);

    private static IEnumerable<(string Path, DateTimeOffset Modified)> Survey(string directory, int level, Action<string, string> unreadable)
    {
        var newest = DateTimeOffset.MinValue;
        using var children = Children().GetEnumerator();
        while (Next())
        {
            foreach (var found in Survey(children.Current, level + 1, unreadable))
            {
                newest = found.Modified > newest ? found.Modified : newest;
                yield return found;
            }
        }

        yield return (directory, newest);

        IEnumerable<string> Children()
        {
            newest = Directory.GetLastWriteTimeUtc(directory);
            foreach (var child in level < Levels.Length ? Below(Path.Combine(directory, Levels[level]), "*") : [])
            {
                yield return child;
            }
        }

        bool Next()
        {
            try
            {
                return children.MoveNext();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
            {
                // The last is a time beyond the calendar, which a task may give its sandbox.
                unreadable(directory, e.Message);

                // Its age is not known, so neither it nor what it lies in is ever old enough.
                newest = DateTimeOffset.MaxValue;
                return false;
            }
        }
    }

    /// <summary>Full paths of all sandboxes that are there, of every slave ID; links are none.</summary>
    public static IEnumerable<string> All(string workDirectory)
    {
        IEnumerable<string> level = [workDirectory];
        foreach (var name in (string[])["slaves", "*", "frameworks", "*", "executors", "*", "runs", "*"])
        {
            level = level.SelectMany(parent => Below(parent, name));
        }

        return level;
    }

    private static IEnumerable<string> Below(string parent, string name)
    {
        try
        {
            return new DirectoryInfo(parent).EnumerateDirectories(name).Where(directory => directory.LinkTarget is null).Select(directory => directory.FullName);
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    /// <summary>Gives a sandbox to the user that its task runs as, with its output files, so that the task can open them again.</summary>
    /// <exception cref="IOException">The system refuses.</exception>
    public static void Give(string directory, UserAccount account)
    {
        foreach (var name in (string[])[SandboxPath.OutputName, SandboxPath.ErrorsName])
        {
            var path = Path.Combine(directory, name);
            using var file = OutputFileStore.Append(path) ?? throw new IOException($"{path} cannot be opened as a file");
            UserAccountClient.Give(path, account);
        }

        // Last: from here on it is his what is in it.
        UserAccountClient.Give(directory, account);
    }
}
