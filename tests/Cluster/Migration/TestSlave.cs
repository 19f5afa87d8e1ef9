using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using static MesosOrleans.Protocol.Libprocess.SlaveMessages;

namespace MesosOrleans.Tests.Cluster.Migration;

/// <summary>A Mesos agent of 0.19 or 1.11 that answers pings by itself. The test plays its tasks.</summary>
internal sealed class TestSlave : IAsyncDisposable
{
    private readonly string? _version;

    public TestSlave(string master, bool isLegacy)
    {
        _version = isLegacy ? null : "1.11.0";
        Peer = new("slave(1)", $"master@{master}") { IsLegacy = isLegacy, Responder = Respond };
        var resources = Resources.Parse("cpus:2;mem:1024;disk:1024");
        Held = new(new() { Hostname = $"host-{Guid.NewGuid():N}", Resources = resources, Checkpoint = true }, _version);
    }

    public TestPeer Peer { get; }

    public ReregisterSlaveMessage Held { get; set; }

    public SlaveId Id => Held.Slave.Id!.Value;

    public Task AskForId() => Peer.Send(RegisterSlave, new(Held.Slave, _version) { CheckpointedResources = Held.CheckpointedResources });

    public async Task Register()
    {
        await AskForId();
        Held = Held with { Slave = Held.Slave with { Id = (await Peer.Receive(SlaveRegistered)).SlaveId } };
    }

    public Task<OfferMessage> Offer(TestDriver driver, Resources needed) =>
        driver.Offer(offer => offer.SlaveId == Id && Resources.Of([.. offer.Resources.Select(it => it.ToResource())]).Contains(needed));

    /// <summary>Launches a task here, and has the driver acknowledge that it runs.</summary>
    public async Task<RunTaskMessage> Run(TestDriver driver, TaskInfo task)
    {
        await driver.Launch(await Offer(driver, task.Resources), task);
        var run = await Peer.Receive(TaskMessages.RunTask);
        var running = new ReportedTask(task.Name, task.TaskId, driver.Id, Id, ToldState.Running) { Resources = task.Resources };
        Held = Held with { Tasks = Held.Tasks.Add(running) };
        await Report(driver, task.TaskId.Value, ToldState.Running);
        return run;
    }

    public async Task<TaskStatusMessage> ObeyKill(TestDriver driver, string task, bool awaitsAcknowledgement = true)
    {
        await Peer.Receive(TaskMessages.KillTask, kill => kill.TaskId.Value == task);
        Held = Held with { Tasks = Held.Tasks.RemoveAll(it => it.TaskId.Value == task) };
        return await Report(driver, task, ToldState.Killed, awaitsAcknowledgement);
    }

    public ValueTask DisposeAsync() => Peer.DisposeAsync();

    private async Task<TaskStatusMessage> Report(TestDriver driver, string task, ToldState state, bool awaitsAcknowledgement = true)
    {
        var status = new TaskStatusMessage { TaskId = new(task), State = state };
        var update = new LibprocessUpdate(driver.Id, status, 1) { SlaveId = Id, Uuid = Guid.NewGuid() };
        await Peer.Send(TaskMessages.StatusUpdate, new(update, Peer.Pid.ToString()), Peer.IsLegacy ? "(8)" : null);
        var heard = await driver.Reaches(task, state);
        if (awaitsAcknowledgement)
        {
            await Peer.Receive(TaskMessages.StatusUpdateAcknowledgement, it => it.Uuid == update.Uuid);
        }

        return heard.Update.Status;
    }

    private (string, byte[])? Respond(Message message) => message.Name != (_version is null ? LegacyPing : PingSlave.Name) ? null
        : _version is null ? (LegacyPong, [])
        : PingSlave.Read(message.Body).Connected ? (PongSlave.Name, [])
        : (ReregisterSlave.Name, ReregisterSlave.Write(Held));
}
