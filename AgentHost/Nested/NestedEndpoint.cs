using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Exec;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Exec;
using MesosOrleans.Launcher;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using MesosOrleans.Web;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace MesosOrleans.AgentHost.Nested;

/// <summary>The agent API's calls that launch, await, kill and remove nested containers (Mesos 1.11, <c>src/slave/http.cpp</c>).</summary>
internal sealed partial class NestedEndpoint(
    NestedContainers nested, NestedTable table, ExecAuthorizer authorizer, ExecutorService executors, AgentService agent,
    ExecSessions sessions, ILogger<NestedEndpoint> log)
{
    /// <summary>Returns null for a call that is about no nested container.</summary>
    public Task? TryServe(HttpContext http, AgentCall call, CancellationToken cancel) => call.Type switch
    {
        AgentCallType.LaunchContainer => Launch(http, call.LaunchContainer!, cancel),
        AgentCallType.LaunchNestedContainer when call.LaunchNestedContainer is { } old =>
            Launch(http, new(old.ContainerId) { Command = old.Command, Container = old.Container }, cancel),
        AgentCallType.WaitContainer => Serve(http, ExecActions.Wait, call.WaitContainer!.ContainerId, Wait(http, false, cancel)),
        AgentCallType.WaitNestedContainer => Serve(http, ExecActions.Wait, call.WaitNestedContainer!.ContainerId, Wait(http, true, cancel)),
        AgentCallType.KillContainer => Kill(http, call.KillContainer!),
        AgentCallType.KillNestedContainer => Kill(http, call.KillNestedContainer!),
        AgentCallType.RemoveContainer => Remove(http, call.RemoveContainer!.ContainerId),
        AgentCallType.RemoveNestedContainer => Remove(http, call.RemoveNestedContainer!.ContainerId),
        _ => null,
    };

    private async Task Launch(HttpContext http, LaunchContainerCall call, CancellationToken cancel)
    {
        var id = call.ContainerId;
        if (id.Parent is null)
        {
            await ApiCall.Refuse(http, Status501NotImplemented, "Standalone containers are not supported: give 'container_id.parent'");
            return;
        }

        var parent = NestedRules.IdOf(id.Parent);
        var about = executors.Read(machine => machine.Table.Find(parent) is { } executor ? ExecAuthorizer.About(executor) : null);
        var problem = ExecCallRules.ValidateName(id.Value)
            ?? (table.Find(parent) is not null ? "Only a session can be nested in a nested container"
                : about is null ? $"Parent container {id.Parent} does not exist"
                : null);
        try
        {
            if (problem is not null) throw new ContainerizerException(problem);
            const ExecActions Needed = ExecActions.Launch | ExecActions.LaunchContainer;
            if (await authorizer.Authorize(http, Needed, id, about!) is not (_, var rights)) return;

            // The masters were asked about the parent's user, so only the executor itself may name another.
            if (!ExecutorCallers.IsExecutor(http) && GroupTasks.IsOtherUser(call.Command, about!.User))
                throw new ContainerizerException($"A nested container runs as its parent's user '{about.User}': remove 'command.user'");
            if (!ExecutorCallers.IsExecutor(http))
            {
                var command = Terminal.TerminalText.Escape(string.Join(' ', [call.Command?.Value, .. call.Command?.Arguments ?? []]));
                LogLaunch(log, id, rights.Principal ?? ExecAuthorizer.Anonymous, http.Connection.RemoteIpAddress, command);
            }

            if (sessions.Find(id) is not null || !await nested.Launch(agent.Identity.Info.Id!.Value, call, cancel))
                http.Response.StatusCode = Status202Accepted;
        }
        catch (Exception e) when (e is ContainerizerException or IOException)
        {
            await ApiCall.Refuse(http, Status400BadRequest, e.Message);
        }
    }

    private static Func<NestedContainer, Task> Wait(HttpContext http, bool isNestedCall, CancellationToken cancel) => async child =>
    {
        if (await ApiCall.Accepted(http) is not { } format) return;
        var end = await child.Ended.Task.WaitAsync(cancel);
        var part = new ContainerEndPart
        {
            ExitStatus = end.Status,
            Message = end.Message,
            State = end.Reason is null ? null : TaskState.Failed,
            Reason = end.Reason,
            Limitation = end.Reason switch
            {
                TaskStatusReason.ContainerLimitationMemory when child.Record.Share is { } share =>
                    new() { Resources = Resources.Of(Resource.Scalar("mem", share.Mem)) },
                TaskStatusReason.ContainerLimitationDisk or TaskStatusReason.ContainerLimitation => new(),
                _ => null,
            },
        };
        AgentResponse response = isNestedCall
            ? new() { Type = AgentResponseType.WaitNestedContainer, WaitNestedContainer = part }
            : new() { Type = AgentResponseType.WaitContainer, WaitContainer = part };
        await ApiCall.Answer(http, AgentResponseCodec.Instance, response, format);
    };

    // As in Mesos, the caller follows SIGTERM with SIGKILL itself.
    private Task? Kill(HttpContext http, ContainerCall call) => Serve(http, ExecActions.Kill, call.ContainerId, child =>
    {
        if (call.Signal is not (null or Native.SigTerm or Native.SigKill))
            return ApiCall.Refuse(http, Status400BadRequest, $"Signal {call.Signal} cannot be sent to a container: expected 15 or 9");
        child.Kill(call.Signal == Native.SigTerm ? NestedContainers.LongestWait : TimeSpan.Zero);
        return Task.CompletedTask;
    });

    private Task? Remove(HttpContext http, NestedContainerId id) => Serve(http, ExecActions.Remove, id, child =>
    {
        if (!child.Ended.Task.IsCompleted)
            return ApiCall.Refuse(http, Status500InternalServerError, "Nested container has not terminated yet");
        nested.Remove(child);
        return Task.CompletedTask;
    });

    private Task? Serve(HttpContext http, ExecActions action, NestedContainerId id, Func<NestedContainer, Task> serve)
    {
        return table.Find(NestedRules.IdOf(id)) is { } child
            && executors.Read(machine => machine.Table.Find(child.Parent) is { } parent ? ExecAuthorizer.About(parent) : null) is { } about
                ? Authorized(child, about with { User = child.Record.User })
                : null;

        async Task Authorized(NestedContainer found, ExecQuestion question)
        {
            if (await authorizer.Authorize(http, action, id, question) is not null) await serve(found);
        }
    }

    [LoggerMessage(7622, LogLevel.Information, "Nested container {Container}: principal {Principal} from {Address}: {Command}")]
    private static partial void LogLaunch(
        ILogger log, NestedContainerId container, string principal, System.Net.IPAddress? address, string command);
}
