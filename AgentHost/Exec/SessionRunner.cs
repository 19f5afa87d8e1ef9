using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Nested;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Exec;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Terminal;
using MesosOrleans.Web;

namespace MesosOrleans.AgentHost.Exec;

/// <summary>Serves <c>LAUNCH_NESTED_CONTAINER_SESSION</c>. The command lives no longer than this request or its task.</summary>
internal sealed partial class SessionRunner(
    ExecSessions sessions, ExecAuthorizer authorizer, ExecLauncher launcher, ExecutorService executors, ContainerRunsService containers,
    ContainerSettings settings, TimeProvider time, ILogger<SessionRunner> log, NestedTable nested, AgentService agent)
{
    public async Task Launch(HttpContext http, LaunchSessionCall call, CancellationToken cancel)
    {
        var id = call.ContainerId;
        if (await SessionOutput.Negotiate(http) is not { } output) return;
        if (ExecCallRules.Validate(call) is { } problem)
        {
            await Refuse(http, problem);
            return;
        }

        var target = executors.Read(machine => TargetOf(machine, call));
        if (target is null || await containers.WhenRunning(target.Container).WaitAsync(cancel) is not { } parent)
        {
            await Refuse(http, $"Parent container {id.Parent} does not exist, or runs no task");
            return;
        }

        if (await authorizer.Authorize(http, ExecActions.Launch, id, target.About) is not var (caller, rights)) return;
        if (await Validate(target, parent, cancel) is { } refusal)
        {
            await Refuse(http, refusal);
            return;
        }

        var command = TerminalText.Escape(string.Join(' ', target.Spec.Words));
        LogExec(log, id, rights.Principal ?? ExecAuthorizer.Anonymous, http.Connection.RemoteIpAddress, target.Name, caller.User, command);
        if (await Start(http, id, parent, target.Spec) is { } process)
            await Run(id, new ExecSession(process, caller, rights), parent, output, cancel);
    }

    private async Task<string?> Validate(Target target, IContainer parent, CancellationToken cancel)
    {
        if (!await launcher.CanEnter(parent, cancel))
            return "The task's external containerizer has no 'exec' call: the protocol of Mesos 0.19 cannot run a command in a container";
        return parent.Pid is null && ProgramName.IsCustom(target.Spec.Command)
            ? "In a container with an image, the first of 'command.arguments' must be the program's own name"
            : null;
    }

    private async Task<ExecProcess?> Start(HttpContext http, NestedContainerId id, IContainer parent, ExecSpec spec)
    {
        if (nested.Find(NestedRules.IdOf(id)) is not null || !sessions.TryReserve(id))
        {
            http.Response.StatusCode = StatusCodes.Status202Accepted;
            return null;
        }

        try
        {
            return await launcher.Start(parent, spec);
        }
        catch (Exception e) when (e is LaunchFailedException or IOException or ArgumentException or InvalidOperationException)
        {
            sessions.Remove(id);
            await Refuse(http, e.Message);
            return null;
        }
    }

    private async Task Run(NestedContainerId id, ExecSession session, IContainer parent, SessionOutput output, CancellationToken cancel)
    {
        var process = session.Process;
        sessions.Add(id, session);
        var serving = output.Serve(session, settings.HeartbeatInterval, time, cancel);
        Task copying = process.CopyOutput((stream, bytes) => session.Broadcast(stream, bytes).WaitAsync(cancel), cancel);
        var ended = Task.WhenAny(copying, parent.Ended);
        var watching = authorizer.WatchRights(id, session.Owner, session.Rights, ended, time);
        // A question that has failed is no refusal.
        if (await Task.WhenAny(ended, watching) is { IsFaulted: true }) await ended;
        process.Kill();
        await copying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await process.DisposeAsync();
        sessions.End(id, session);
        var exit = await process.Exited;
        LogEnded(log, id, exit.Message);
        await serving;
    }

    // If the parent is an executor, the command's MESOS_TASK_ID chooses among its tasks.
    private Target? TargetOf(AgentMachine machine, LaunchSessionCall call)
    {
        var parent = NestedRules.IdOf(call.ContainerId.Parent!);
        var child = nested.Find(parent);
        if (machine.Table.Find(child?.Parent ?? parent) is not { } executor) return null;
        var named = child?.Record.Task
            ?? call.Command!.Environment.Where(variable => variable.Name == "MESOS_TASK_ID").Select(one => one.Value).LastOrDefault();
        var task = child is { Record.Task: null } ? StandIn(child)
            : (named is null ? executor.Launched.Values.FirstOrDefault() : executor.Launched.GetValueOrDefault(new TaskId(named)))?.Info;
        if (task is null) return null;
        var (place, about) = (settings.PlaceOf(executor, task, child?.Id), ExecAuthorizer.About(executor));
        if (task.Isolation == GroupIsolation.Container)
            about = about with { User = Authentication.WorkOwner.Of(executor.Framework.Info, task.Command!.User, null).User };
        return new Target($"{executor.Framework.Id}/{task.TaskId}", place.Container, about, new ExecSpec
        {
            Command = call.Command!,
            Sandbox = place.Sandbox,
            Place = place.Directory,
            Environment = place.Environment,
            User = place.User,
            ContainerInfo = place.Info,
            Terminal = call.Container?.TtyInfo,
            SessionUsers = (call.Command!.User is { Length: > 0 } user ? user : about.User, about.User),
        });
    }

    /// <summary>The agent does not keep the variables of a nested container that is no task.</summary>
    private TaskInfo StandIn(NestedContainer child) => new()
    {
        Name = child.Record.Name,
        TaskId = new(child.Record.Name),
        SlaveId = agent.Identity.Info.Id!.Value,
        Resources = default,
        Command = new() { Value = "", User = child.Record.User },
        Isolation = GroupIsolation.Container,
    };

    private static Task Refuse(HttpContext http, string reason) => ApiCall.Refuse(http, StatusCodes.Status400BadRequest, reason);

    [LoggerMessage(6352, LogLevel.Information, "Exec {Session}: principal {Principal} from {Address} in task {Task} as {User}: {Command}")]
    private static partial void LogExec(
        ILogger log, NestedContainerId session, string principal, System.Net.IPAddress? address, string task, string user, string command);

    [LoggerMessage(6353, LogLevel.Information, "Exec {Session} ended: {Outcome}")]
    private static partial void LogEnded(ILogger log, NestedContainerId session, string outcome);

    private sealed record Target(string Name, ContainerId Container, ExecQuestion About, ExecSpec Spec);
}
