using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.FileTrees;
using MesosOrleans.Linux;

namespace MesosOrleans.Launcher;

/// <summary>
/// The process between the launcher and a command with namespaces of its own: it makes the mounts, starts the command, and waits for all
/// that is left to it. In a new PID namespace it is the first process: when it ends, the kernel ends every other. What it has to say goes to
/// the launcher in the words of the control channel. It ignores SIGTERM, so that the command has its grace.
/// </summary>
internal sealed unsafe class Inside(LauncherArguments arguments)
{
    public const string Mark = "--inside", StartReport = "started";

    private const int ReportFd = 3;

    private static int _reports = -1;

    private int _userNamespace = -1;

    /// <summary>In the launcher: where <see cref="Reports"/> come from.</summary>
    public static int Reports => _reports;

    private FileCredentials User => arguments.UserId > 0
        ? new FileCredentials((uint)arguments.UserId, (uint)arguments.GroupId, arguments.Groups)
        : FileCredentials.Root;

    /// <summary>In the launcher. Only the next child is in the new PID namespace; this process may have threads again afterwards.</summary>
    public static int Start(int stdin, int stdout, int stderr, LauncherArguments arguments, out int errno, out string failure)
    {
        var pidNamespace = arguments.PidNamespace;
        var ends = stackalloc int[2];
        failure = "";
        if (Native.pipe2(ends, Native.CloseOnExec) != 0) failure = "cannot make a pipe";
        var own = Native.Open("/proc/self/ns/pid", 0);
        if (failure.Length == 0 && pidNamespace && Native.unshare(Native.NewPidNamespace) != 0) failure = "cannot make a PID namespace";
        if (failure.Length == 0 && arguments.Enter > 0) failure = TaskNamespaces.EnterPids(arguments.Enter, arguments.EnterStartTime);
        errno = Native.Errno;
        var pid = failure.Length > 0
            ? 0
            : Command.Spawn(Argv(), Command.OwnEnvironment(0), [stdin, stdout, stderr, ends[1]], null, out errno, out failure);
        if (pidNamespace || arguments.Enter > 0) Native.setns(own, Native.NewPidNamespace);
        Native.close(own);
        Native.close(ends[1]);
        _reports = ends[0];
        return pid;
    }

    /// <summary>What started this process, with the mark before the first of our own arguments.</summary>
    private static byte** Argv()
    {
        var block = new byte[1 << 21];
        var fd = Native.Open("/proc/self/cmdline", 0);
        var length = 0;
        fixed (byte* start = block)
            for (nint count; (count = Native.read(fd, start + length, block.Length - length)) > 0;) length += (int)count;
        Native.close(fd);
        var words = Encoding.UTF8.GetString(block, 0, length - 1).Split('\0');
        var first = Array.FindIndex(words, word => word.StartsWith("--", StringComparison.Ordinal));
        return Command.Strings([.. words[..first], Mark, .. words[first..]]);
    }

    public int Run()
    {
        Native.SignalFd(Native.SigTerm);
        if (arguments is { IsExec: false, OomScore: { } score }) Cgroup.TrySetOomScore(score);

        // The helper is opened as root, so that must happen before a volume can put another file at its path.
        var helper = arguments.CoversPaths && arguments.Helper is { } path ? Native.Open(path, 0) : -1;
        var failure = Prepare();
        var errno = Native.Errno;
        Native.KeepDescriptorsFromCommand(ReportFd);
        int[] descriptors = _userNamespace < 0 ? [0, 1, 2] : [0, 1, 2, _userNamespace];
        var command = failure.Length > 0
            ? 0
            : Command.Spawn(
                Command.Strings(arguments.Command), Command.OwnEnvironment(1), descriptors, arguments, out errno, out failure, helper);
        if (command == 0)
        {
            Report(FailureReport.Of(errno, failure));
            return 1;
        }

        Report(StartReport);
        while (true)
        {
            int status;
            var pid = Native.waitpid(-1, &status, 0);
            if (pid == command) Report("exited " + status);
            if (pid < 0 && Native.Errno != Native.Interrupted) return 0;
        }
    }

    /// <summary>Changes of the host's mounts still arrive; ours do not leave.</summary>
    private string Prepare()
    {
        // The launcher cannot adopt orphans in another PID namespace.
        if (arguments.Enter > 0)
            return Native.AdoptOrphans() ? TaskNamespaces.EnterMounts(arguments.Enter, arguments.EnterStartTime) : "cannot adopt orphans";

        // Rules such as those of sudo may depend on the host's name, and even a container's ID can match a pattern.
        var hasOwnName = arguments.Network.Length > 0;

        // Set-user-ID programs also trust files that a volume may cover. A session copies this setting, so it comes before the mounts.
        var misleads = hasOwnName || arguments.Volumes.Count > 0 || arguments.HasWalls;
        if (misleads && arguments.UserId > 0 && !Native.ForbidNewPrivileges()) return "cannot forbid new privileges";
        if (arguments.Network.Length > 0 && TaskNetwork.Join(arguments.Network, arguments.Hostname) is [_, ..] failure) return failure;

        Dictionary<string, int> ofParent = [];
        if (arguments.HasWalls && SeparateIpc(ofParent) is [_, ..] unshared) return unshared;
        if (Native.unshare(Native.NewMountNamespace) != 0) return "cannot make a mount namespace";
        if (!MountCalls.TryMount(null, "/", Native.Slave | Native.Recursive)) return "cannot keep its mounts apart";
        foreach (var pair in arguments.Mounts)
        {
            var colon = pair.LastIndexOf(':');
            if (!MountCalls.TryMount(pair[..colon], pair[(colon + 1)..], Native.Bind | Native.Recursive)) return "cannot mount " + pair;
        }

        try
        {
            if (arguments.Hidden.Count > 0) new TaskWalls(arguments, User).Build(ofParent);

            // The walls and /proc come first, so that no volume can show what they hide.
            const nuint Inert = Native.NoSetId | Native.NoDevices | Native.NoExecute;
            if (arguments.PidNamespace && !MountCalls.TryMount("proc", "/proc", Inert, "proc")) return "cannot mount /proc";
            foreach (var volume in arguments.Borrowed) volume.Mount(User);
            if (arguments.Volumes.Count > 0) new TaskVolumes(User).Mount(arguments.Volumes);
            if (arguments.FirstId > 0)
                _userNamespace = UserNamespace.CreateForUser(new(User.UserId, User.GroupId, (uint)arguments.FirstId, User.Groups));
        }
        catch (IOException e)
        {
            // The message has the reason already.
            Marshal.SetLastPInvokeError(0);
            return e.Message;
        }

        return "";
    }

    private string SeparateIpc(Dictionary<string, int> ofParent)
    {
        if (arguments.Parent > 0) return TaskNamespaces.ShareWith(arguments.Parent, arguments.EnterStartTime, User, ofParent);

        return Native.unshare(Native.NewIpcNamespace) == 0 ? "" : "cannot make an IPC namespace";
    }

    private static void Report(string line)
    {
        var bytes = Encoding.UTF8.GetBytes(line + "\n");
        fixed (byte* start = bytes) Native.write(ReportFd, start, bytes.Length);
    }
}
