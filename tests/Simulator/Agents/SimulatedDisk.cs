using MesosOrleans.Reservations;
using MesosOrleans.Values;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>A machine's record of reservations and its volumes' data. It outlives agents, and is sometimes full.</summary>
internal sealed class SimulatedDisk(SimulatedCluster cluster) : IResourceStore
{
    private readonly Dictionary<string, Resource> _data = [];

    public ResourceCheckpoint Checkpoint { get; private set; } = ResourceCheckpoint.Empty;

    /// <summary>Volumes that have data, but that the record does not name.</summary>
    public IEnumerable<Resource> Remains => _data.Values.ExceptBy(Checkpoint.Converted.Volumes.List.Select(IdOf), IdOf);

    public void Save(ResourceCheckpoint checkpoint)
    {
        if (cluster.Chance(cluster.Network.FaultPercent))
            throw new IOException("the disk is full");
        Checkpoint = checkpoint;
        foreach (var volume in checkpoint.Converted.Volumes.List)
            _data[IdOf(volume)] = volume;
        if (Remains.ExceptBy(checkpoint.Erasing.Select(IdOf), IdOf).FirstOrDefault() is { } lost)
            cluster.Model.Violate(9, $"{lost} has data, and its agent neither keeps nor erases it");
    }

    public Task Erase(Resources volumes)
    {
        foreach (var volume in volumes.List)
        {
            if (!Checkpoint.Erasing.Contains(volume))
                cluster.Model.Violate(9, $"{volume} is erased without a stored DESTROY");
            cluster.Services?.Volumes.Erased(IdOf(volume));
            _data.Remove(IdOf(volume));
        }

        return Task.CompletedTask;
    }

    /// <summary>A new agent process reads the record.</summary>
    public void Reopen() => Checkpoint = cluster.Machinery.ReadResources(Checkpoint);

    private static string IdOf(Resource volume) => volume.Disk!.Persistence!.Id;
}
