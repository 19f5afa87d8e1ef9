using MesosOrleans.Reservations;
using MesosOrleans.Values;

namespace MesosOrleans.Bench;

/// <summary>The reservations and volumes of an emulated agent, whose volumes hold no data.</summary>
internal sealed class MemoryResourceStore : IResourceStore
{
    public ResourceCheckpoint Checkpoint { get; private set; } = ResourceCheckpoint.Empty;

    public void Save(ResourceCheckpoint checkpoint) => Checkpoint = checkpoint;

    public Task Erase(Resources volumes) => Task.CompletedTask;
}
