using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Reservations;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.MesosAgents;

/// <summary>A message of a Mesos agent, in the terms of the agent session.</summary>
internal abstract record MesosAgentReport
{
    private static readonly OrderedDictionary<string, Func<byte[], MesosAgentReport>> Readers = new(
    [
        Reader(SlaveMessages.RegisterSlave, it => Translate(new ReregisterSlaveMessage(it.Slave with { Id = null }, it.Version)
        {
            CheckpointedResources = it.CheckpointedResources,
        })),
        Reader(SlaveMessages.ReregisterSlave, it => IsId(it.Slave.Id?.Value) ? Translate(it) : throw Invalid("slave.id")),
        Reader(SlaveMessages.UnregisterSlave, it => new Unregister(it.SlaveId)),
        Reader(SlaveMessages.PongSlave, _ => new Pong()),
        new(SlaveMessages.LegacyPong, _ => new Pong()),
        Reader(TaskMessages.StatusUpdate, it => Translate(it.Update)),
        Reader(TaskMessages.ExitedExecutor,
            it => new Tell(it.SlaveId, new AgentFact.ExecutorExited(it.FrameworkId, it.ExecutorId, it.Status))),
        Reader(TaskMessages.ExecutorToFramework,
            it => new Tell(it.SlaveId, new AgentFact.Message(Valid(it.FrameworkId), it.ExecutorId, it.Data))),
    ]);

    public static IReadOnlyList<string> Names => Readers.Keys;

    /// <exception cref="MessageException">The body is invalid.</exception>
    public static MesosAgentReport Read(string name, byte[] body) => Readers[name](body);

    private static Register Translate(ReregisterSlaveMessage message)
    {
        var registration = new AgentRegistration
        {
            Info = message.Slave with { MesosVersion = MesosAgentVersion.Parse(message.Version).ToString() },
            Again = message.Slave.Id is not null,
            Frameworks = [.. message.Frameworks.Where(framework => framework.Id is not null).DistinctBy(framework => framework.Id)],
            Tasks = [.. message.Tasks.DistinctBy(task => (task.FrameworkId, task.TaskId)).Select(Translate)],
            Executors = [.. message.ExecutorInfos.DistinctBy(executor => (Valid(executor.FrameworkId), executor.ExecutorId))
                .Select(executor => executor with { Role = executor.AllocatedRole, AllocatedRole = null })],
            Total = message.CheckpointedResources.IsEmpty ? null : TotalOf(message),
        };
        return SlaveValidation.Judge(registration) is { } problem ? throw new MessageException(problem) : new(registration);
    }

    private static Resources TotalOf(ReregisterSlaveMessage message) =>
        (SlaveValidation.Unsound(message.Slave.Resources) ?? SlaveValidation.Unsound(message.CheckpointedResources)) is null
        && new ResourceCheckpoint { Converted = message.CheckpointedResources }.ApplyTo(message.Slave.Resources) is { } total
            ? total
            : throw new MessageException("the agent's reservations and volumes do not fit its resources");

    private static TaskSummary Translate(ReportedTask task)
    {
        return new()
        {
            Name = task.Name,
            TaskId = task.TaskId,
            FrameworkId = Valid(task.FrameworkId),
            ExecutorId = task.ExecutorId,
            SlaveId = task.SlaveId,
            State = StatusOf(new() { TaskId = task.TaskId, State = task.State }).State,
            Resources = task.Resources,
            Statuses = [.. task.Statuses.Select(StatusOf)],
            Labels = task.Labels,
            Discovery = task.Discovery,
            Container = task.Container,
            User = task.User,
            KillPolicy = task.KillPolicy,
            Role = task.AllocatedRole,
        };

        TaskStatus StatusOf(TaskStatusMessage status) => new LibprocessUpdate(task.FrameworkId, status, 0).ToStatus();
    }

    private static Tell Translate(LibprocessUpdate update) => new(
        update.SlaveId ?? throw Invalid("update.slave_id"),
        new AgentFact.Updated(new()
        {
            FrameworkId = Valid(update.FrameworkId),
            ExecutorId = update.ExecutorId,
            SlaveId = update.SlaveId,
            Status = update.ToStatus(),
            Timestamp = update.Timestamp,
            Uuid = update.Uuid ?? throw Invalid("update.uuid"),
        }));

    /// <summary>These IDs become the keys of grains.</summary>
    private static bool IsId(string? text) => !string.IsNullOrWhiteSpace(text) && text.Length <= 255 && !text.Any(char.IsControl);

    private static FrameworkId Valid(FrameworkId? id) => IsId(id?.Value) ? id!.Value : throw Invalid("framework_id");

    private static MessageException Invalid(string field) => new($"'{field}' is missing or invalid");

    private static KeyValuePair<string, Func<byte[], MesosAgentReport>> Reader<T>(MessageType<T> type, Func<T, MesosAgentReport> read) =>
        new(type.Name, body => read(type.Read(body)));

    /// <summary>A new agent has no ID.</summary>
    public sealed record Register(AgentRegistration Registration) : MesosAgentReport;

    public sealed record Unregister(SlaveId Slave) : MesosAgentReport;

    public sealed record Pong : MesosAgentReport;

    public sealed record Tell(SlaveId Slave, AgentFact Fact) : MesosAgentReport;
}
