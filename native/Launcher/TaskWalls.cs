using MesosOrleans.FileTrees;

namespace MesosOrleans.Launcher;

/// <summary>
/// Walls a team's task in, within its own mount namespace. The task gets temporary directories of its own, and the agent's directories
/// are covered, apart from the paths that are the task's. Mount points are created with the rights of the task's user, because a pod's
/// running containers can put links into the directories that they share.
/// </summary>
internal sealed class TaskWalls(LauncherArguments arguments, FileCredentials user)
{
    private const string MessageQueues = "/dev/mqueue";
    private const UnixFileMode ForAllWithStickyBit = (UnixFileMode)0b1_111_111_111;

    /// <summary>In the sandbox, temporary files are counted and collected with the task's others.</summary>
    private static readonly (string Path, string InSandbox)[] OnDisk = [("/tmp", ".tmp"), ("/var/tmp", ".var-tmp")];

    /// <summary>Their pages count as the task's memory.</summary>
    private static readonly string[] InMemory = ["/dev/shm", "/run/lock"];

    /// <summary>At one path, a later kind covers an earlier one.</summary>
    private enum Kind
    {
        Temporary,
        Kept,
        Hidden,
    }

    public static IEnumerable<string> TemporaryPaths => [OnDisk[0].Path, OnDisk[1].Path, .. InMemory];

    /// <param name="ofParent">The mounts of the parent's <see cref="TemporaryPaths"/>, or none for a task without a parent.</param>
    /// <exception cref="IOException">A mount has failed.</exception>
    public void Build(Dictionary<string, int> ofParent)
    {
        using var sandbox = PathHandle.OpenDirectory(".");
        var home = sandbox.RealPath;

        // All sources are opened before a mount can cover one.
        var steps = TemporarySteps(sandbox, ofParent);
        steps.AddRange(arguments.Kept.ConvertAll(path => KeepStep(sandbox, path)));
        steps.AddRange(arguments.Hidden.ConvertAll(path => new Step(Kind.Hidden, path, target => Cover(target, path, home))));
        steps.Sort((one, other) => one.Rank.CompareTo(other.Rank));
        foreach (var step in steps)
        {
            using var target = OpenTarget(sandbox, step);
            if (target is not null) step.Mount(target);
        }

        foreach (var path in arguments.Hidden) MountCalls.MakeTopReadOnly(path);
        _ = MountCalls.TryMount("mqueue", MessageQueues, Native.NoSetId | Native.NoDevices | Native.NoExecute, "mqueue");

        // The former working directory lies under the cover, where ".." would reach what is hidden.
        if (FileStatusStore.LocationBehind(home) == FileStatusStore.LocationBehind(".")) _ = Native.chdir(home);
    }

    private static Step KeepStep(PathHandle sandbox, string path)
    {
        var source = sandbox.Resolve(path);
        return new(Kind.Kept, path, target => BindOnce(source, target));
    }

    private static void BindOnce(PathHandle source, PathHandle target)
    {
        using (source) MountCalls.Bind(source, target);
    }

    private List<Step> TemporarySteps(PathHandle sandbox, Dictionary<string, int> ofParent)
    {
        List<Step> steps = [];
        foreach (var (path, tree) in ofParent) steps.Add(new(Kind.Temporary, path, target => MountCalls.Attach(tree, target)));
        if (ofParent.Count > 0) return steps;

        foreach (var (path, name) in OnDisk)
        {
            var source = user.Run(() => CreateTemporary(sandbox, name));
            steps.Add(new(Kind.Temporary, path, target => BindOnce(source, target)));
        }

        foreach (var path in InMemory) steps.Add(new(Kind.Temporary, path, target => MountCalls.MountTmpfs(target.ProcPath, "mode=1777")));
        return steps;

        static PathHandle CreateTemporary(PathHandle sandbox, string name)
        {
            // A fetched archive may have put a link there, which would lead behind the walls.
            var directory = sandbox.Resolve(name, MissingPath.CreateDirectory);
            if (!directory.IsDirectory || directory.RealPath != sandbox.RealPath + "/" + name)
                throw new IOException("'" + name + "' in the sandbox is for the task's temporary files: give the file another name");

            if (OperatingSystem.IsLinux()) File.SetUnixFileMode(directory.ProcPath, ForAllWithStickyBit);
            return directory;
        }
    }

    /// <summary>The first hidden directory gets the link that the team's entry in <c>passwd</c> names as its home.</summary>
    private void Cover(PathHandle target, string path, string home)
    {
        MountCalls.MountTmpfs(target.ProcPath, "mode=755,size=64k,uid=" + user.UserId);
        if (path == arguments.Hidden[0]) File.CreateSymbolicLink(path + "/home", home);
    }

    /// <summary>Returns null for a place that the machine lacks, or that the user could not reach anyway.</summary>
    private PathHandle? OpenTarget(PathHandle sandbox, Step step)
    {
        PathHandle target;
        try
        {
            var exists = step.Kind != Kind.Kept && Directory.Exists(step.Path);
            if (!exists && step.Kind == Kind.Temporary) return null;

            target = exists ? sandbox.Resolve(step.Path) : user.Run(() => sandbox.Resolve(step.Path, MissingPath.CreateDirectory));
        }
        catch (IOException e) when (e.HResult == PathHandle.Denied)
        {
            return null;
        }

        TaskVolumes.RefuseReserved(target);
        return target;
    }

    private sealed record Step(Kind Kind, string Path, Action<PathHandle> Mount)
    {
        /// <summary>A mount must come after the one that it lies in, whose path is shorter.</summary>
        public int Rank => (Path.Length * 3) + (int)Kind;
    }
}
