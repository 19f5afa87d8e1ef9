using System.Text;
using MesosOrleans.Services;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>
/// Rule 11: a copy starts only on a whole volume that has its last write. This class also plays the helper tasks, and each start of a copy
/// counts as a write.
/// </summary>
internal sealed class DataChecks(SimulatedCluster cluster, SimulatedServices services)
{
    private const int FullDiskPercent = 10;

    /// <summary>By instance ID: the task that has written last, or null for volumes that are not filled yet.</summary>
    private readonly Dictionary<string, string?> _content = [];

    /// <summary>The old instance of each new one, until a copy starts on the new one.</summary>
    private readonly Dictionary<string, (string Old, bool IsMove)> _origins = [];

    /// <summary>The successor of each instance, once a copy has started on that.</summary>
    private readonly Dictionary<string, string> _successors = [];

    /// <summary>The backups during whose reading the copy has started.</summary>
    private readonly HashSet<string> _torn = [];

    private bool _wasRestored;

    public void Restored() => _wasRestored = true;

    /// <summary>The copy's volumes are marked as replaced, and the newer ones are gone with their disk.</summary>
    public bool IsDeadEnd(ServiceTask copy) =>
        HasMark(copy.InstanceId, VolumeMarks.Replaced) && _origins.Keys.Concat(_successors.Values).Any(one => MachineOf(one) is null);

    /// <summary>The volumes that have taken the place of the copy's marked ones, or null.</summary>
    public string? SuccessorOf(ServiceTask copy) =>
        HasMark(copy.InstanceId, VolumeMarks.Replaced) ? _successors.GetValueOrDefault(copy.InstanceId) : null;

    public void Storing(Turn turn)
    {
        foreach (var operation in turn.Writes.Values.OfType<VolumeOperation>())
        {
            cluster.Trace?.Invoke($"operation {operation.Id} is {operation.State} at {operation.Step}: {operation.Message}");
            if (operation.State == VolumeOperationState.Succeeded && _torn.Contains(operation.Id))
                cluster.Model.Violate("rule 11", $"backup {operation.Id} has succeeded, although its copy ran while it was read");
            if (operation.Target?.Task.InstanceId is not { } target) continue;

            var isReverted = operation is { Request.Kind: VolumeOperationKind.Revert, State: VolumeOperationState.Succeeded };
            if (isReverted) _successors.Remove(target);

            var isNew = operation.Request.Kind != VolumeOperationKind.Revert && _content.TryAdd(target, null);
            if ((isNew || isReverted) && operation.Source is { } source)
                _origins[target] = (source.InstanceId, operation.Request.Kind == VolumeOperationKind.Move);
        }
    }

    public void Started(SimulatedTask task)
    {
        if (task.HelperWork is { } work)
        {
            Play(task, work);
        }
        else if (task.Instance is { } instance)
        {
            Check(task, instance);
            _content[instance] = task.Id;
        }
    }

    public string? Unsettled()
    {
        if (services.Store.Records.Values.OfType<VolumeOperation>().FirstOrDefault(one => one.EndedAt is null) is { } active)
            return $"rule 11: operation {active.Id} does not end: {services.Scheduler?.Machine?.Volumes.Find(active.Id)?.WaitReason}";

        // A restore makes the scheduler forget what it had to tidy up.
        if (_wasRestored) return null;

        if (_content.Keys.FirstOrDefault(instance => HasMark(instance, VolumeMarks.Filling)) is { } half)
            return $"rule 11: {half} keeps the mark of an operation that has ended";

        var unmarked = _successors.Keys.FirstOrDefault(old => MachineOf(old) is not null && !HasMark(old, VolumeMarks.Replaced));
        return unmarked is null ? null : $"rule 11: {unmarked} was replaced, and has no mark";
    }

    private SimulatedMachine? MachineOf(string instance) => services.Volumes.MachineOf(VolumeMatcher.VolumeId(instance, 0));

    private bool HasMark(string instance, string mark) => services.Volumes.MachineOf(VolumeMarks.IdOf(instance, mark)) is not null;

    private bool IsInUse(string? instance) => services.Tasks.Running.Any(task => task.HelperWork is null && task.Instance == instance);

    private void Check(SimulatedTask task, string instance)
    {
        if (_content.TryGetValue(instance, out var content) && content is null)
            cluster.Model.Violate("rule 11", $"{task.Id} starts on a half-filled volume");

        // Without its mark, an old volume that a restored cluster finds first cannot be told from a good one.
        var couldKnow = !_wasRestored || HasMark(instance, VolumeMarks.Replaced);
        if (_successors.ContainsKey(instance) && couldKnow && !task.WasGivenUp)
            cluster.Model.Violate("rule 11", $"{task.Id} starts on a stale volume");

        if (!_origins.Remove(instance, out var origin)) return;

        _successors[origin.Old] = instance;
        if (origin.IsMove && content != _content.GetValueOrDefault(origin.Old, "") && !_wasRestored)
            cluster.Model.Violate("rule 11", $"{task.Id} lacks what {_content[origin.Old]} has written");
    }

    private void Play(SimulatedTask task, string work, bool hasAsked = false)
    {
        if (work.StartsWith("receive", StringComparison.Ordinal)) return;

        // The agent holds an exclusive helper back until the copy has ended. A backup's helper asks for that end.
        var asksForStop = work == "save" && task.Order.StopsCopy;
        if (asksForStop && task.Launch.Runs && !hasAsked)
        {
            cluster.World.After(cluster.World.Between(10, 1_000), () => AskForStop(task, work));
            return;
        }

        if ((task.IsExclusive || asksForStop) && IsInUse(task.Instance) && task.Launch.Runs)
        {
            cluster.World.After(TimeSpan.FromMilliseconds(50), () => Play(task, work, hasAsked));
            return;
        }

        var read = _content.GetValueOrDefault(task.Instance ?? "", "");
        cluster.World.After(cluster.World.Between(10, 3_000), () => Finish(task, work, read));
    }

    /// <summary>The helper fails if its agent is not the one that has started it, because its connection breaks.</summary>
    private void AskForStop(SimulatedTask task, string work)
    {
        if (!task.Launch.Runs) return;

        var agent = task.Machine!.Agent;
        var progress = StepJson.Write(new StepProgress { WantsStop = true });
        agent?.Work.Report(task.Container!.Run.Container, [.. Encoding.UTF8.GetBytes(progress)]);
        Watch();
        Play(task, work, hasAsked: true);

        void Watch()
        {
            if (!task.Launch.Runs) return;

            if (agent is null || task.Machine.Agent != agent) task.End(isSuccess: false);
            else cluster.World.After(TimeSpan.FromMilliseconds(500), Watch);
        }
    }

    /// <summary>Every list shows one backup, so that a restore has something to choose.</summary>
    private static StepResult ResultOf(string work) => new()
    {
        Digest = "digest",
        Snapshots = work is "save" or "choose" or "restore" ? [new("0123abcd", DateTimeOffset.UnixEpoch)] : [],
    };

    private void Finish(SimulatedTask task, string work, string? read)
    {
        if (!task.Launch.Runs) return;

        var receiver = services.Tasks.Running.FirstOrDefault(one => one != task && one.TokenHash is { } hash && hash == task.TokenHash);
        var hasPeer = receiver is not null || !work.StartsWith("send", StringComparison.Ordinal);
        var isSuccess = hasPeer && !cluster.Chance(FullDiskPercent);
        if (isSuccess && work == "restore") _content[task.Instance!] = "a backup";
        if (isSuccess && work == "send-final") _content[receiver!.Instance!] = read;

        if (isSuccess && work == "save" && task.Order.StopsCopy && read != _content.GetValueOrDefault(task.Instance!, "") && !_wasRestored)
            _torn.Add(task.Order.Label!.Operation);

        task.Container!.Output = StepJson.Write(ResultOf(work));
        if (receiver is not null) receiver.Container!.Output = task.Container.Output;
        receiver?.End(isSuccess);
        task.End(isSuccess);
    }
}
