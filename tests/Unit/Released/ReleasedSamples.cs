using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Slaves;
using MesosOrleans.Values;

namespace MesosOrleans.Tests.Unit.Released;

/// <summary>
/// The values whose bytes are kept of each released version. They never change: a field that comes later is not set in them, since the bytes of before do not have it. What a version can write anew gets a sample of a new name.
/// </summary>
internal static class ReleasedSamples
{
    public static readonly SlaveInfo Slave = new()
    {
        Hostname = "slave-1.example.org",
        Port = 5052,
        Resources = Resources.Parse("cpus:7.5;mem:4096;cpus(ads):0.001;ports:[31000-31999,33000-33009];labels:{a,b}"),
        Attributes = Attributes.Parse("rack:r1;level:3;range:[1-5]"),
        Id = new SlaveId("20261128-120000-16777343-5050-1-7"),
        Checkpoint = true,
        Principal = "agents",
    };

    public static readonly FrameworkInfo Framework = new()
    {
        User = "ada",
        Name = "ünïcode ☃",
        Id = new FrameworkId("20261128-120000-16777343-5050-1-0003"),
        FailoverTimeout = 604_800.5,
        Checkpoint = true,
        Role = "ads",
        Hostname = "scheduler.example.org",
        Principal = "ads",
    };

    public static readonly CommandInfo Command = new()
    {
        Value = "exec ./server --port=$PORT",
        Uris = [new CommandUri { Value = "http://example.org/a.tgz" }, new CommandUri { Value = "/b", Executable = true, Extract = false }],
        Environment = [new EnvironmentVariable("PORT", "31000"), new EnvironmentVariable("EMPTY", "")],
        Container = new CommandContainerInfo { Image = "docker:///debian", Options = ["-v", "/a:/b"], Raw = [10, 1, 65] },
        User = "web",
    };

    public static readonly ContainerInfo Container = new()
    {
        Type = ContainerType.Docker,
        Volumes = [new Volume { ContainerPath = "/data", HostPath = "/srv/data", Mode = VolumeMode.Rw }],
        Docker = new DockerInfo
        {
            Image = "debian:12",
            Network = DockerNetwork.Bridge,
            PortMappings = [new PortMapping { HostPort = 31000, ContainerPort = 80, Protocol = "tcp" }],
            Privileged = true,
            Parameters = [new Parameter("env", "a=b")],
            ForcePullImage = false,
        },
    };

    public static readonly ExecutorInfo Executor = new()
    {
        ExecutorId = new ExecutorId("executor/1"),
        FrameworkId = Framework.Id,
        Command = Command,
        Resources = Resources.Parse("cpus:0.1;mem:32"),
        Name = "executor",
        Source = "source",
        Data = [0, 1, 255],
        Container = Container,
        ShutdownGracePeriod = TimeSpan.FromSeconds(7),
        Labels = [new Label("key", "value"), new Label("alone", null)],
    };

    public static readonly TaskInfo Task = new()
    {
        Name = "task",
        TaskId = new TaskId("task.1"),
        SlaveId = Slave.Id!.Value,
        Resources = Resources.Parse("cpus:1;mem:128;ports:[31000-31000]"),
        Executor = Executor,
        Data = [1, 2, 3],
        HealthCheck = new HealthCheck { Http = new HttpCheck { Port = 80, Path = "/health", Scheme = "http", Statuses = [200, 204] }, DelaySeconds = 1.5 },
        Labels = [new Label("tier", "front")],
        KillPolicy = new KillPolicy { GracePeriod = TimeSpan.FromSeconds(30) },
    };

    public static readonly StatusUpdate Update = new()
    {
        FrameworkId = Framework.Id!.Value,
        ExecutorId = Executor.ExecutorId,
        SlaveId = Slave.Id,
        Status = new TaskStatus
        {
            TaskId = Task.TaskId,
            State = TaskState.Failed,
            Message = "exited with status 3",
            Data = [9],
            SlaveId = Slave.Id,
            Timestamp = 1_764_331_200.25,
            ExecutorId = Executor.ExecutorId,
            Healthy = false,
            Source = TaskStatusSource.Executor,
            Reason = TaskStatusReason.CommandExecutorFailed,
            Uuid = [.. Uuid(5).ToByteArray()],
        },
        Uuid = Uuid(5),
        Timestamp = 1_764_331_200.5,
    };

    public static readonly RegistryEntry Operations = new RegistryEntry.Operations(
    [
        new RegistryOperation.Admit(Uuid(1), Uuid(1), Slave),
        new RegistryOperation.Readmit(Uuid(2), Slave with { Hostname = "again", Principal = null }),
        new RegistryOperation.Remove(Uuid(3), new SlaveId("S-gone")),
    ]);

    public static readonly RegistryEntry Piece = new RegistryEntry.SnapshotPiece(Uuid(4), 1, 3,
    [
        new SnapshotItem.Slave(new AdmittedSlave(Slave, Uuid(1))),
        new SnapshotItem.Tombstone(new SlaveId("S-gone")),
        new SnapshotItem.Answer(Uuid(1), Slave.Id!.Value),
    ]);

    public static readonly FrameworkState State = new()
    {
        Info = Framework,
        Epoch = 12,
        Scheduler = Uuid(6),
        FailoverDeadline = new DateTimeOffset(2026, 11, 28, 12, 0, 0, TimeSpan.Zero),
        RegisteredAt = new DateTimeOffset(2026, 11, 27, 12, 0, 0, TimeSpan.Zero),
        ReregisteredAt = new DateTimeOffset(2026, 11, 27, 13, 0, 0, 5, TimeSpan.Zero),
        Ending = true,
        Principal = "ads",
    };

    public static readonly FrameworkIndexState Index = new() { Frameworks = [Framework.Id!.Value, new FrameworkId("F-2")] };

    public static readonly AgentRegistration Registration = new()
    {
        Info = Slave,
        Tasks =
        [
            TaskSummary.Of(Framework.Id!.Value, Task)
                with { Labels = [], Container = null, User = null, HealthCheck = null, KillPolicy = null, Limits = [] },
        ],
        Pending = [Update],
        Frameworks = [Framework],
        Executors = [Executor],
        Again = true,
        Number = 1_764_331_200_000,
    };

    public static readonly ImmutableArray<AgentFact> Facts = [new AgentFact.Updated(Update), new AgentFact.ExecutorExited(Framework.Id!.Value, Executor.ExecutorId, 9)];

    private static Guid Uuid(byte last) => new([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, last]);
}
