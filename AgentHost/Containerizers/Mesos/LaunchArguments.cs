using System.Globalization;
using System.Text;

namespace MesosOrleans.AgentHost.Containerizers.Mesos;

/// <summary>The command line and the environment of a launcher.</summary>
internal static class LaunchArguments
{
    public static IEnumerable<string> Of(LaunchSpec spec, int controlFd)
    {
        yield return $"--control-fd={controlFd}";
        yield return $"--stdout={spec.StdoutPath}";
        yield return $"--stderr={spec.StderrPath}";
        if (spec.HasInput) yield return "--input";
        yield return $"--grace={Milliseconds(spec.Grace)}";
        if (spec.RunDirectory is { } run)
        {
            yield return $"--run-directory={run.Path}";
            yield return $"--recovery-timeout={Milliseconds(spec.RecoveryTimeout)}";
        }

        if (spec.Account is { } account)
        {
            yield return $"--uid={account.UserId}";
            yield return $"--gid={account.GroupId}";
            if (account.Groups.Length > 0) yield return $"--groups={string.Join(',', account.Groups)}";
        }

        foreach (var cgroup in spec.Isolation.Cgroups)
        {
            yield return $"--cgroup={cgroup.Directory}";
            yield return $"--cgroup-home={cgroup.Home}";
        }

        if (spec.Isolation.PidNamespace) yield return "--pid-namespace";
        foreach (var volume in spec.Isolation.Mounts)
        {
            yield return $"--volume={volume.Source}";
            yield return $"--at={volume.Target}";
            if (volume.IsReadOnly) yield return "--read-only";
            if (volume.IsNested) yield return "--nested";
        }

        if (spec.Network is { } network)
        {
            yield return $"--network={network.Namespace}";
            yield return $"--hostname={network.Hostname}";
            foreach (var mount in Networks.NameFiles.MountsOf(network)) yield return $"--mount={mount.Source}:{mount.Target}";
        }

        foreach (var option in spec.Walls?.Arguments() ?? []) yield return option;
        if (spec.Rotation is { } rotation) yield return $"--rotate={rotation}";
        foreach (var option in spec.Exec?.Arguments() ?? []) yield return option;
        if (spec.GoesOn) yield return "--goes-on";
        if (spec.Argv0 is { } name) yield return $"--argv0={name}";
        if (spec.IsHelper) yield return $"--helper={spec.Argv[0]}";
        if (spec.EndsItsChildren) yield return "--relay";
        yield return "--";
        foreach (var word in Prlimit.BeforeCommand(spec.Rlimits)) yield return word;
        foreach (var word in spec.Walls?.BeforeCommand ?? []) yield return word;
        foreach (var argument in spec.Argv) yield return argument;
    }

    /// <summary>All of that for a launcher that runs already: the directory, the variables, an empty word and the arguments, each ended by a zero, after a line with the number of their bytes.</summary>
    /// <exception cref="ArgumentException">A word has a zero in it.</exception>
    public static byte[] Order(LaunchSpec spec, int controlFd)
    {
        var words = new StringBuilder();
        void Add(string word) => words.Append(NativeStrings.Checked(word)).Append('\0');
        Add(spec.WorkingDirectory);
        foreach (var (name, value) in spec.Environment) Add($"{name}={value}");
        Add("");
        foreach (var argument in Of(spec, controlFd)) Add(argument);
        var text = words.ToString();
        return Encoding.UTF8.GetBytes($"order {Encoding.UTF8.GetByteCount(text)}\n{text}");
    }

    /// <summary>
    /// The launcher may have more rights than the command whose environment it hands on (think of LD_PRELOAD): so it gets each variable under a
    /// name that means nothing.
    /// </summary>
    public static string Variable(string name, string value) => $"_{name}={value}";

    private static string Milliseconds(TimeSpan time) =>
        Math.Clamp(Math.Ceiling(time.TotalMilliseconds), 0, int.MaxValue).ToString("F0", CultureInfo.InvariantCulture);
}
