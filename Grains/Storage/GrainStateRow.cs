using Orleans.Storage;

namespace MesosOrleans.Storage;

/// <summary>
/// One state in grain storage. Unlike <see cref="IPersistentState{T}"/> it is not read before activation, and each read returns a new
/// object, so a grain can go on serving while the cluster database does not answer.
/// </summary>
internal sealed class GrainStateRow<T>(IGrainStorage storage, string name, GrainId grain)
    where T : new()
{
    public async Task<GrainState<T>> Read()
    {
        var row = new GrainState<T>(new T());
        await storage.ReadStateAsync(name, grain, row);
        return row;
    }

    /// <exception cref="InconsistentStateException">The row has changed since it was read.</exception>
    public Task Write(GrainState<T> row) => storage.WriteStateAsync(name, grain, row);

    public Task Clear(GrainState<T> row) => storage.ClearStateAsync(name, grain, row);
}
