using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Exec;

/// <summary>A command to run inside a task. A container with an image supplies its own user, directory and variables.</summary>
internal sealed record ExecSpec
{
    public required CommandInfo Command { get; init; }

    public required string Sandbox { get; init; }

    /// <summary>The task's directory, relative to the sandbox.</summary>
    public string Place { get; init; } = ".";

    /// <summary>The task's variables, which the command's override.</summary>
    public required IReadOnlyDictionary<string, string> Environment { get; init; }

    /// <summary>Null for the agent's own user.</summary>
    public string? User { get; init; }

    /// <summary>What the task's container was launched with, for its rlimits.</summary>
    public ContainerInfo? ContainerInfo { get; init; }

    public TtyInfo? Terminal { get; init; }

    /// <summary>The user that a session asks for, and that of its task. Null for a check, which takes all from its task.</summary>
    public (string Wanted, string OfTask)? SessionUsers { get; init; }

    /// <summary>The command joins its task's container, so it asks for nothing but a user.</summary>
    /// <exception cref="ArgumentException">The gate refuses it.</exception>
    public Admission Admit()
    {
        var request = SessionUsers is var (wanted, ofTask)
            ? ProcessRequests.Owned(ProcessKind.Exec, wanted) with { Parent = ProcessRequests.Owned(ProcessKind.Task, ofTask) }
            : ProcessRequests.Owned(ProcessKind.Check, User ?? System.Environment.UserName);
        return Admission.Demand(request, [], refusal => new ArgumentException(refusal));
    }

    public string[] Words => Command.Shell ? ["/bin/sh", "-c", Command.Value] : [Command.Value, .. Command.Arguments.Skip(1)];
}
