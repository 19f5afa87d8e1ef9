using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Authentication;
using MesosOrleans.Exec;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Nested;

/// <summary>An executor that calls the agent API with its token.</summary>
internal sealed record ExecutorCaller(ContainerId Container, ProcessRequest Process, bool IsDefault)
{
    public string Principal => $"executor:{Container}";
}

/// <summary>
/// Recognizes executors by their tokens. An executor reaches only its own nested containers and sessions, and the masters are not asked,
/// so its tasks start and stop while they are down (invariant 8).
/// </summary>
internal sealed class ExecutorCallers(ExecutorService executors, ExecutorSecrets secrets, NestedTable table, ContainerSettings settings)
{
    public const string OnlyChildren = "an executor's token reaches only its own nested containers";

    /// <summary>Valid after <see cref="Find"/>.</summary>
    public static bool IsExecutor(HttpContext http) => http.Features.Get<ExecutorCaller>() is not null;

    public ExecutorCaller? Find(HttpContext http)
    {
        if (http.Features.Get<ExecutorCaller>() is { } known) return known;
        if (BearerHeader.Read(http.Request.Headers.Authorization) is not { Length: ExecutorSecrets.TokenLength } token) return null;
        // The executor of a command task only reports on that task, and has no children.
        var found = executors.Read(machine => machine.Table.LiveExecutors.Where(one => !one.IsCommand).ToArray())
            .FirstOrDefault(executor => secrets.IsOf(token, executor.Framework.Id, executor.Id));
        if (found is null) return null;
        var process = executors.Read(_ => settings.RequestOf(found));
        var caller = new ExecutorCaller(found.Container, process, found.Info.Type is ExecutorType.Default);
        http.Features.Set(caller);
        return caller;
    }

    /// <summary>Why the executor may not make this call about a container of this user, or null.</summary>
    public string? Refusal(ExecutorCaller caller, ExecActions action, NestedContainerId id, string user)
    {
        var above = id.Parent is { } parent ? NestedRules.IdOf(parent) : table.Find(new(id.Value))?.Parent;
        if (above is null || (table.Find(above.Value)?.Parent ?? above) != caller.Container) return OnlyChildren;

        if (action is not (ExecActions.Launch or ExecActions.AttachInput)) return null;

        // The tasks of a default executor have users and images of their own, and its plain tasks can read its token in /proc.
        var session = ProcessRequests.Owned(ProcessKind.Exec, user) with
        {
            HasImage = caller.Process.HasImage && !caller.IsDefault,
            Parent = caller.Process,
        };
        return LaunchGate.Validate(session, []);
    }
}
