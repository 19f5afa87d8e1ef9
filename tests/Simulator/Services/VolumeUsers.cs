using MesosOrleans.Services;
using static MesosOrleans.Services.VolumeOperationKind;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>The people who move, restore and back up the database's volumes.</summary>
internal sealed class VolumeUsers(SimulatedCluster cluster, SimulatedServices services)
{
    private static readonly BackupPolicy Policy = new() { Repository = "/backups", PasswordSecret = "key", StopsCopy = true, Mem = 32 };

    private static readonly VolumeOperationKind[] Kinds = [Move, Move, Move, Restore, Restore, Backup, Backup, Revert];

    public void Change(ServicesActivation scheduler, Random random)
    {
        var volumes = scheduler.Machine.Volumes;
        if (volumes.Read(null).FirstOrDefault(one => one.EndedAt is null) is { } active && random.Next(2) == 0)
        {
            Trace($"cancels {active.Id}", volumes.Requests.Cancel(active.Id, null));
            return;
        }

        var instances = scheduler.Snapshot!.View(ServiceUsers.Database).Services.FirstOrDefault()?.Definition.Instances ?? 1;
        Start(scheduler, Kinds[random.Next(Kinds.Length)], random.Next(Math.Max(1, instances)));
    }

    /// <summary>A person restores a copy whose machine was installed anew, or whose newer volume was lost with such a machine.</summary>
    public void TidyUp(ServicesActivation scheduler)
    {
        var database = scheduler.Snapshot!.View(ServiceUsers.Database).Services.FirstOrDefault();
        var lost = (database?.Reserved ?? []).Where(copy => services.Volumes.HasLostItsDisk(copy) || services.Data.IsDeadEnd(copy));
        lost.ToList().ForEach(copy => Start(scheduler, Restore, copy.Index!.Value));

        // A person repeats a revert that a restore of the cluster has forgotten. Any other successor is no former volume, and is refused.
        foreach (var copy in (database?.Reserved ?? []).Where(copy => services.Data.SuccessorOf(copy) is not null))
        {
            Start(scheduler, Revert, copy.Index!.Value, services.Data.SuccessorOf(copy));
        }
    }

    private void Start(ServicesActivation scheduler, VolumeOperationKind kind, int number, string? former = null)
    {
        var request = new VolumeRequest(kind, ServiceUsers.Database, number)
        {
            Policy = kind is Move or Revert ? null : Policy,
            FormerInstance = former,
        };
        Trace($"asks for {kind} of copy {number}", scheduler.Machine.Volumes.Requests.Start(request));
    }

    private void Trace(string what, VolumeResult result) =>
        cluster.Trace?.Invoke($"a user {what}: {result.Message ?? result.Operation!.Id}");
}
