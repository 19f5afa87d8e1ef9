using System.Collections.Immutable;
using MesosOrleans.Linux;

namespace MesosOrleans.AgentHost.Containerizers.Mesos;

/// <summary>A process, and when it started, because its ID may pass to another.</summary>
internal sealed record ProcessMark(int Pid, long StartTime);

/// <summary>The walls that a launcher puts around a team's command. The command always gets PID and IPC namespaces of its own.</summary>
internal sealed record LaunchWalls
{
    /// <summary>Directories that look empty. With any of them, the command also gets its own temporary directories.</summary>
    public ImmutableArray<string> Hidden { get; init; } = [];

    /// <summary>Directories that stay, although they lie in a hidden or a temporary one.</summary>
    public ImmutableArray<string> Kept { get; init; } = [];

    /// <summary>Volumes of the users of the team's images. The command has these users' rights in them.</summary>
    public ImmutableArray<(uint UserId, uint GroupId, string Path)> Borrowed { get; init; } = [];

    public ImmutableArray<(string Copy, string Original)> AccountFiles { get; init; } = [];

    /// <summary>The inner process of the container whose IPC namespace and temporary directories the command shares.</summary>
    public ProcessMark? Parent { get; init; }

    /// <summary>Set for a command that runs as root in the team's user namespace.</summary>
    public TeamIds? UserNamespace { get; init; }

    /// <summary>A command that may burst needs this from its start, or the kernel would kill another of the team in its place.</summary>
    public int? OomScore { get; init; }

    /// <summary>The launcher has threads, so it cannot enter that namespace itself. It passes it as descriptor 3.</summary>
    public string[] BeforeCommand =>
        UserNamespace is null ? [] : ["/usr/bin/nsenter", "--user=/proc/self/fd/3", "--preserve-credentials", "--"];

    public IEnumerable<string> Arguments()
    {
        yield return "--walls";
        foreach (var path in Hidden) yield return $"--hide={path}";
        foreach (var path in Kept) yield return $"--keep={path}";
        foreach (var (user, group, path) in Borrowed) yield return $"--borrow={user}:{group}:{path}";
        foreach (var (copy, original) in AccountFiles) yield return $"--mount={copy}:{original}";
        if (OomScore is { } score) yield return $"--oom-score={score}";
        if (UserNamespace is { } ids) yield return $"--first-id={ids.FirstId}";
        if (Parent is not { } parent) yield break;

        yield return $"--parent={parent.Pid}";
        yield return $"--enter-start={parent.StartTime}";
    }
}
