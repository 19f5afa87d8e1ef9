using System.Globalization;

namespace MesosOrleans.Launcher;

/// <summary>What the agent asks for. Times are in milliseconds.</summary>
internal sealed class LauncherArguments
{
    public const string Usage = "usage: mesos-launcher --control-fd=FD --stdout=FILE --stderr=FILE [--input] [--grace=MS] "
        + "[--run-directory=DIR --recovery-timeout=MS] [--cgroup=DIR --cgroup-home=DIR]... [--uid=N --gid=N --groups=N,...] "
        + "[--rotate=BYTES:FILES,BYTES:FILES] [--exec [--enter=PID] [--terminal=DEVICE] [--directory=DIR] [--relay]] [--oom-score=N] "
        + "[--network=FILE --hostname=NAME] "
        + "[--volume=SOURCE --at=TARGET [--read-only] [--nested]]... "
        + "[--walls [--hide=DIR]... [--keep=DIR]... [--borrow=UID:GID:DIR]... [--parent=PID] [--first-id=N]] "
        + "[--pid-namespace] [--mount=SOURCE:TARGET]... [--goes-on] [--argv0=NAME] [--helper=PATH] -- ARGV...\n"
        + "Variables of the command's environment come with an underscore before their names.";

    public int ControlFd { get; private set; } = -1;
    public string Stdout { get; private set; } = "";
    public string Stderr { get; private set; } = "";

    /// <summary>Whether the command reads the <see cref="InputPipe"/> in the working directory.</summary>
    public bool HasInput { get; private set; }

    public int Grace { get; private set; } = 3000;
    public int RecoveryTimeout { get; private set; } = -1;

    /// <summary>Where a restarted agent finds a command that outlives the agent; empty for one that does not.</summary>
    public string RunDirectory { get; private set; } = "";

    /// <summary>Where the command is put, and where the launcher goes back to, in pairs.</summary>
    public List<string> Cgroups { get; } = [];
    public List<string> CgroupHomes { get; } = [];

    /// <summary>-1 for the launcher's own.</summary>
    public int UserId { get; private set; } = -1;
    public int GroupId { get; private set; } = -1;
    public uint[] Groups { get; private set; } = [];

    public bool PidNamespace { get; private set; }

    /// <summary>Whether the command is a team's. It then has PID and IPC namespaces, and gains no privileges.</summary>
    public bool HasWalls { get; private set; }

    /// <summary>What <see cref="TaskWalls"/> covers, and what it leaves.</summary>
    public List<string> Hidden { get; } = [];
    public List<string> Kept { get; } = [];

    public List<BorrowedVolume> Borrowed { get; } = [];

    /// <summary>The inner process of the container whose IPC namespace and temporary directories the command shares; 0 for none.</summary>
    public int Parent { get; private set; }

    /// <summary>The start of the team's range, if the command gets the team's user namespace as descriptor 3. Otherwise 0.</summary>
    public int FirstId { get; private set; }

    /// <summary>The file of the network namespace that the command joins; empty for the host's network.</summary>
    public string Network { get; private set; } = "";
    public string Hostname { get; private set; } = "";

    /// <summary>SOURCE:TARGET, to be bound in a mount namespace of the command's own. The agent has chosen these paths.</summary>
    public List<string> Mounts { get; } = [];

    /// <summary>The task's owner has chosen these.</summary>
    public List<TaskVolume> Volumes { get; } = [];

    /// <summary>Whether the agent may have another command after this one.</summary>
    public bool GoesOn { get; private set; }

    public string[] Command { get; private set; } = [];

    /// <summary>The name that the program sees as its own; null for the first word of <see cref="Command"/>.</summary>
    public string? Argv0 { get; private set; }

    /// <summary>A program of the agent among the command's words, which must start even if the user cannot reach its folder.</summary>
    public string? Helper { get; private set; }

    /// <summary>With limits, <see cref="Stdout"/> and <see cref="Stderr"/> are file names in the working directory.</summary>
    public LogRotation? Rotation { get; private set; }

    /// <summary>Whether the command joins a running task. It then uses the launcher's standard streams.</summary>
    public bool IsExec { get; private set; }

    /// <summary>The inner process of the task whose namespaces the command enters; 0 for none.</summary>
    public int Enter { get; private set; }

    /// <summary>Tells that process, or <see cref="Parent"/>, from a later one with its ID; 0 for any.</summary>
    public long EnterStartTime { get; private set; }

    public string? OomScore { get; private set; }

    /// <summary>The command's controlling terminal.</summary>
    public string? Terminal { get; private set; }

    /// <summary>A directory that the command changes to with its own user's rights.</summary>
    public string? Directory { get; private set; }

    /// <summary>Whether the command stands for a process in a container. It then needs SIGTERM and the grace to end that process.</summary>
    public bool IsRelay { get; private set; }

    public bool Checkpoint => RunDirectory.Length > 0;

    /// <summary>Whether a path may lead to another file for the command than for the launcher.</summary>
    public bool CoversPaths => Volumes.Count > 0 || Hidden.Count > 0;

    /// <summary>Whether the command needs a process before it that prepares its namespaces from within.</summary>
    public bool HasInside => PidNamespace || Mounts.Count > 0 || Volumes.Count > 0 || Network.Length > 0 || Enter > 0;

    /// <summary>The arguments, or null and what is wrong with them.</summary>
    public static LauncherArguments? Parse(ReadOnlySpan<string> args, out string error)
    {
        var parsed = new LauncherArguments();
        var separator = args.IndexOf("--");
        error = separator < 0 || separator == args.Length - 1 ? "no command after --" : "";
        for (var i = 0; i < separator && error.Length == 0; i++)
            if (!parsed.Take(args[i])) error = "cannot use " + args[i];

        if (error.Length == 0) error = parsed.Missing();
        if (error.Length > 0) return null;
        parsed.Command = args[(separator + 1)..].ToArray();
        return parsed;
    }

    private bool Take(string argument)
    {
        var equals = argument.IndexOf('=');
        var name = equals < 0 ? argument : argument[..equals];
        var value = equals < 0 ? "" : argument[(equals + 1)..];
        switch (name)
        {
            case "--control-fd": return TakeNumber(value, n => ControlFd = n);
            case "--grace": return TakeNumber(value, n => Grace = n);
            case "--recovery-timeout": return TakeNumber(value, n => RecoveryTimeout = n);
            case "--uid": return TakeNumber(value, n => UserId = n);
            case "--gid": return TakeNumber(value, n => GroupId = n);
            case "--groups": return TakeGroups(value);
            case "--rotate": Rotation = LogRotation.Parse(value); return Rotation is not null;
            case "--exec": IsExec = true; return equals < 0;
            case "--relay": IsRelay = true; return equals < 0;
            case "--enter": return TakeNumber(value, n => Enter = n);
            case "--enter-start": EnterStartTime = long.TryParse(value, out var ticks) ? ticks : 0; return EnterStartTime > 0;
            case "--oom-score": OomScore = value; return value.Length > 0;
            case "--terminal": Terminal = value; return value.Length > 0;
            case "--directory": Directory = value; return value.Length > 0;
            case "--input": HasInput = true; return equals < 0;
            case "--stdout": Stdout = value; return value.Length > 0;
            case "--stderr": Stderr = value; return value.Length > 0;
            case "--run-directory": RunDirectory = value; return value.Length > 0;
            case "--cgroup": Cgroups.Add(value); return value.Length > 0;
            case "--cgroup-home": CgroupHomes.Add(value); return value.Length > 0;
            case "--mount": Mounts.Add(value); return value.IndexOf(':') > 0;
            case "--volume": Volumes.Add(new(value, "/", IsReadOnly: false, IsNested: false)); return equals >= 0;
            case "--at": return ChangeLastVolume(volume => volume with { Target = value });
            case "--read-only": return ChangeLastVolume(volume => volume with { IsReadOnly = true });
            case "--nested": return ChangeLastVolume(volume => volume with { IsNested = true });
            case "--network": Network = value; return value.Length > 0;
            case "--hostname": Hostname = value; return value.Length > 0;
            case "--pid-namespace": PidNamespace = true; return equals < 0;
            case "--walls": HasWalls = true; PidNamespace = true; return equals < 0;
            case "--hide": Hidden.Add(value); return value.Length > 0;
            case "--keep": Kept.Add(value); return value.Length > 0;
            case "--borrow": return TakeBorrowed(value);
            case "--parent": return TakeNumber(value, n => Parent = n);
            case "--first-id": return TakeNumber(value, n => FirstId = n);
            case "--argv0": Argv0 = value; return equals >= 0;
            case "--helper": Helper = value; return value.Length > 0;
            case "--goes-on": GoesOn = true; return equals < 0;
            default: return false;
        }
    }

    private bool TakeBorrowed(string value)
    {
        if (BorrowedVolume.Parse(value) is not { } volume) return false;

        Borrowed.Add(volume);
        return true;
    }

    private bool ChangeLastVolume(Func<TaskVolume, TaskVolume> change)
    {
        if (Volumes.Count == 0) return false;

        Volumes[^1] = change(Volumes[^1]);
        return true;
    }

    private static bool TakeNumber(string value, Action<int> take)
    {
        if (!int.TryParse(value, CultureInfo.InvariantCulture, out var number) || number < 0) return false;
        take(number);
        return true;
    }

    private bool TakeGroups(string value)
    {
        var words = value.Split(',');
        Groups = new uint[words.Length];
        for (var i = 0; i < words.Length; i++)
            if (!uint.TryParse(words[i], CultureInfo.InvariantCulture, out Groups[i])) return false;
        return true;
    }

    private string Missing() =>
        ControlFd < 0 ? "--control-fd is missing"
        : Stdout.Length == 0 ? "--stdout is missing"
        : Stderr.Length == 0 ? "--stderr is missing"
        : Checkpoint && RecoveryTimeout < 0 ? "--run-directory needs --recovery-timeout"
        : Cgroups.Count != CgroupHomes.Count ? "each --cgroup needs a --cgroup-home"
        : UserId >= 0 != GroupId >= 0 ? "--uid and --gid need each other"
        : "";
}
