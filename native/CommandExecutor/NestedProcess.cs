using System.Collections;
using System.Net;
using System.Text;
using MesosOrleans.Executors;
using MesosOrleans.Launcher;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.CommandExecutor;

/// <summary>
/// A task that the agent runs in a nested container. The agent knows the task by the container's name, and takes its image, user, secrets
/// and resources from its own copy. Every call may be repeated, so each is retried while the agent restarts.
/// </summary>
internal sealed class NestedProcess(TaskInfo task, ContainerId parent, ExecutorClient agent, CancellationToken giveUp) : IGroupProcess
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    private readonly NestedContainerId _id = new(GroupTasks.ContainerName(task.TaskId)) { Parent = new(parent.Value) };
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _isTerminated;

    public async Task<ProcessEnd> Run(Action started)
    {
        try
        {
            var launch = await Call(new() { Type = AgentCallType.LaunchContainer, LaunchContainer = new(_id) { Command = OwnCommand() } });
            if (launch.Status is not (HttpStatusCode.OK or HttpStatusCode.Accepted))
                return new(TaskState.Failed, Encoding.UTF8.GetString(launch.Body)) { Reason = TaskStatusReason.ContainerLaunchFailed };
            started();
            var wait = await Call(new() { Type = AgentCallType.WaitContainer, WaitContainer = new(_id) });
            await Call(new() { Type = AgentCallType.RemoveContainer, RemoveContainer = new(_id) });
            return wait.Status == HttpStatusCode.OK
                ? EndOf(AgentResponseCodec.Instance.FromProtobuf(wait.Body, Dialect.V1).WaitContainer!)
                : new(TaskState.Failed, Encoding.UTF8.GetString(wait.Body)) { Reason = TaskStatusReason.ExecutorTerminated };
        }
        finally
        {
            _ended.SetResult();
        }
    }

    public async Task Kill(TimeSpan grace)
    {
        try
        {
            if (grace > TimeSpan.Zero && Interlocked.Exchange(ref _isTerminated, 1) == 0) await Signal(Native.SigTerm);
            await Task.WhenAny(_ended.Task, Task.Delay(grace, giveUp));

            // An agent that dies just after the call forgets it.
            while (!_ended.Task.IsCompleted)
            {
                await Signal(Native.SigKill);
                await Task.WhenAny(_ended.Task, Task.Delay(5 * RetryDelay, giveUp));
            }
        }
        catch (OperationCanceledException)
        {
            // The agent is gone for good.
        }
    }

    private static ProcessEnd EndOf(ContainerEndPart end) =>
        new(end.State ?? (end.ExitStatus == 0 ? TaskState.Finished : TaskState.Failed), end.Message)
        {
            Reason = end.Reason,
            Limitation = end.Limitation,
        };

    /// <summary>A task that only has its own cgroups starts exactly as a child process would.</summary>
    private CommandInfo? OwnCommand()
    {
        if (GroupTasks.IsolationOf(task) != GroupIsolation.Cgroups) return null;
        var words = GroupCommand.Words(task);
        var inherited = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .Select(one => KeyValuePair.Create((string)one.Key, (string?)one.Value ?? ""))
            .Where(one => !ExecutorVariables.MeansOfControl.Contains(one.Key));
        return new()
        {
            Shell = false,
            Value = words[0],
            Arguments = [.. words],
            Environment = [.. inherited.Concat(GroupCommand.Variables(task)).Select(one => new EnvironmentVariable(one.Key, one.Value))],
        };
    }

    /// <summary>The agent answers 404 until the launch has reached it.</summary>
    private async Task Signal(int signal)
    {
        AgentCall call = new() { Type = AgentCallType.KillContainer, KillContainer = new(_id) { Signal = signal } };
        while (!_ended.Task.IsCompleted && (await Call(call)).Status == HttpStatusCode.NotFound) await Task.Delay(RetryDelay, giveUp);
    }

    private async Task<(HttpStatusCode Status, byte[] Body)> Call(AgentCall call)
    {
        while (true)
        {
            try
            {
                var answer = await agent.Call(call, giveUp);
                if (answer.Status is not (HttpStatusCode.ServiceUnavailable or HttpStatusCode.TooManyRequests)) return answer;
            }
            catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
            {
                // The agent is restarting.
            }

            await Task.Delay(RetryDelay, giveUp);
        }
    }
}
