using MesosOrleans.Registrar;
using MesosOrleans.Services;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>The scheduler's records in the registry. Only the scheduler that loaded them last may write.</summary>
internal sealed class StoredServices(ClusterMachinery machinery) : IStoredRecords
{
    public Dictionary<(string Kind, string Key), object> Records { get; set; } = [];

    public ServicesActivation? Writer { get; set; }

    public IReadOnlyDictionary<string, T> All<T>(RecordKind<T> kind) => Records.Where(record => record.Key.Kind == kind.Name)
        .ToDictionary(record => record.Key.Key, record => (T)machinery.ServiceRecord(record.Value));

    public T? Find<T>(RecordKind<T> kind, string key) => (T?)Records.GetValueOrDefault((kind.Name, key));

    public void Write(Turn turn)
    {
        foreach (var (key, value) in turn.Writes)
        {
            if (value is null)
                Records.Remove(key);
            else
                Records[key] = value;
        }
    }
}
