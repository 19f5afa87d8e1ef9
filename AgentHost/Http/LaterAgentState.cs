using System.Text;
using System.Text.Json;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Allocation;
using MesosOrleans.Authentication;
using MesosOrleans.Http;
using MesosOrleans.Http.Later;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Tasks;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Http;

/// <summary>
/// The agent's <c>/state</c> (Mesos 1.11 <c>src/slave/http.cpp</c>). The constructor copies what it needs from the machine, so that
/// writing needs no lock. The fields of Mesos 0.19 that 1.11 dropped or changed stay, because release 0.1.0 served them here.
/// </summary>
internal sealed class LaterAgentState(AgentMachine machine, AgentIdentity agent, ViewRights rights)
{
    private static readonly (string Name, TaskState State)[] Counters =
    [
        ("staged_tasks", TaskState.Staging), ("started_tasks", TaskState.Starting), ("finished_tasks", TaskState.Finished),
        ("killed_tasks", TaskState.Killed), ("failed_tasks", TaskState.Failed), ("lost_tasks", TaskState.Lost),
    ];

    private readonly (string Name, long Count)[] _counts =
        [.. Counters.Select(counter => (counter.Name, machine.Counters.Count(counter.State)))];
    private readonly FrameworkCopy[] _frameworks = [.. new AgentView(machine, rights).Frameworks.Select(CopyFramework)];
    private readonly FrameworkCopy[] _completed = [.. new AgentView(machine, rights).CompletedFrameworks.Select(CopyFramework)];
    private readonly Resources _allocated =
        machine.Table.LiveExecutors.Aggregate(Resources.Empty, (sum, executor) => sum + executor.Resources);

    public void Write(Utf8JsonWriter json, SlaveDrain? drain = null)
    {
        var info = agent.Info;
        json.WriteStartObject();
        json.WriteString("version", MesosRelease.OfApis);
        json.WriteString("build_date", BuildText.Date(agent.BuiltAt));
        json.WriteNumber("build_time", agent.BuiltAt.ToUnixTimeSeconds());
        json.WriteString("build_user", "");
        agent.Git.Write(json);
        json.WriteNumber("start_time", agent.StartedAt.ToUnixTimeMilliseconds() / 1000.0);
        json.WriteString("id", info.Id?.Value ?? "");
        json.WriteString("pid", agent.Pid);
        json.WriteString("hostname", info.Hostname);
        json.WriteString("master_hostname", agent.MasterHostname);
        json.WriteIfSet("log_dir", agent.LogDir);
        json.WriteStrings("capabilities", LaterJson.AgentCapabilities);
        if (drain is not null)
        {
            json.WriteMessage(
                "drain_config", DrainConfigPartCodec.Instance, new(drain.MarksGone) { MaxGracePeriod = drain.MaxGracePeriod });
            json.WriteNumber("estimated_drain_start_time_seconds", drain.Since.ToUnixTimeSeconds());
        }

        json.WriteAttributes(info.Attributes);
        json.WriteMessage("domain", Protocol.DomainInfoCodec.Instance, info.Domain);
        json.WriteResources("resources", info.Resources);
        json.WriteByReservation("", agent.Total, json.WriteResources);
        json.WriteByReservation("_full", agent.Total, json.WriteFullResources);
        json.WriteByReservation("_allocated", _allocated.Where(rights.Shows), json.WriteResources);
        json.WriteStrings("resource_providers", []);
        foreach (var (name, count) in _counts)
        {
            json.WriteNumber(name, count);
        }

        json.WriteStartObject("flags");
        foreach (var (name, value) in agent.Flags)
        {
            json.WriteString(name, value);
        }

        json.WriteEndObject();
        json.WriteArray("frameworks", _frameworks, framework => WriteFramework(json, framework));
        json.WriteArray("completed_frameworks", _completed, framework => WriteFramework(json, framework));
        json.WriteEndObject();
    }

    private static void WriteFramework(Utf8JsonWriter json, FrameworkCopy framework)
    {
        var info = framework.Info;
        json.WriteStartObject();
        json.WriteString("id", info.Id?.Value);
        json.WriteString("name", info.Name);
        json.WriteString("user", info.User);
        json.WriteNumber("failover_timeout", double.IsFinite(info.FailoverTimeout) ? info.FailoverTimeout : 0);
        json.WriteBoolean("checkpoint", info.Checkpoint);
        json.WriteString("hostname", info.Hostname);
        json.WriteIfSet("principal", info.Principal);
        json.WriteString("role", info.Role);
        if (info.Has(FrameworkCapabilityType.MultiRole))
        {
            json.WriteStrings("roles", info.AllRoles());
        }

        json.WriteArray("executors", framework.Executors, executor => WriteExecutor(json, executor));
        json.WriteArray("completed_executors", framework.Completed, executor => WriteExecutor(json, executor));
        json.WriteEndObject();
    }

    private static void WriteExecutor(Utf8JsonWriter json, ExecutorCopy executor)
    {
        // A command executor has the role of its task.
        var role = executor.Info.Role
            ?? executor.Launched.Concat(executor.Completed).FirstOrDefault()?.Role
            ?? (executor.Queued is [var first, ..] ? first.Role : null);
        json.WriteStartObject();
        json.WriteString("id", executor.Info.ExecutorId.Value);
        json.WriteExecutorFields(executor.Info with { Role = role });
        json.WriteString("source", executor.Info.Source);
        json.WriteString("container", executor.Sandbox.Container.Value);
        json.WriteString("directory", executor.Sandbox.Directory);
        json.WriteResources("resources", executor.Resources);
        json.WriteArray("tasks", executor.Launched, json.WriteTask);
        json.WriteArray("queued_tasks", executor.Queued, task => WriteQueued(json, task));
        json.WriteArray("completed_tasks", executor.Completed, json.WriteTask);
        json.WriteEndObject();
    }

    private static void WriteQueued(Utf8JsonWriter json, TaskInfo task)
    {
        json.WriteStartObject();
        json.WriteString("id", task.TaskId.Value);
        json.WriteString("name", task.Name);
        json.WriteString("slave_id", task.SlaveId.Value);
        json.WriteString("role", task.Role ?? Resource.AnyRole);
        json.WriteString("data", Encoding.Latin1.GetString(task.Data.AsSpan()));
        json.WriteResources("resources", task.Resources);
        json.WriteMessage("discovery", DiscoveryInfoCodec.Instance, task.Discovery);
        if (task.Command is { } command)
        {
            json.WriteCommand(command);
        }

        if (task.Executor is { } executor)
        {
            json.WritePropertyName("executor_id");
            JsonSerializer.Serialize(json, StateView.ExecutorInfoOf(executor), AgentJson.Readable.ExecutorInfoDocument);
        }

        json.WriteEndObject();
    }

    private static FrameworkCopy CopyFramework(ShownFramework framework) =>
        new(framework.Info, [.. framework.Executors.Select(CopyExecutor)], [.. framework.Completed.Select(CopyExecutor)]);

    private static ExecutorCopy CopyExecutor(AgentExecutor executor) => new(
        executor.Info,
        executor.Sandbox,
        executor.State == ExecutorState.Terminated ? Resources.Empty : executor.Resources,
        [.. executor.Queued.Values.Select(task => task.Info)],
        [.. executor.Launched.Values.Select(task => task.Summary)],
        [.. executor.Completed.Concat(executor.Ended.Values).Select(task => task.Summary.AsListed(executor.Framework.Info))]);

    private sealed record FrameworkCopy(FrameworkInfo Info, ExecutorCopy[] Executors, ExecutorCopy[] Completed);

    private sealed record ExecutorCopy(
        ExecutorInfo Info, SandboxPath Sandbox, Resources Resources, TaskInfo[] Queued, TaskSummary[] Launched, TaskSummary[] Completed);
}
