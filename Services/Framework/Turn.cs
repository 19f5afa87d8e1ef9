using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>
/// Collects decisions. The scheduler stores the writes atomically, and only then launches, kills, acknowledges and answers.
/// </summary>
internal sealed class Turn(DateTimeOffset now)
{
    public DateTimeOffset Now => now;

    /// <summary>A null value deletes the record.</summary>
    public Dictionary<(string Kind, string Key), object?> Writes { get; } = [];

    /// <summary>A failover can lose a kill, so a workload stores its intent and repeats the kill at the task's next update.</summary>
    public List<TaskId> Kills { get; } = [];

    /// <summary>Set when there is something new to launch, so that declined resources are offered again.</summary>
    public bool Revive { get; set; }

    public void Put<T>(StoredKind<T> kind, string key, T value)
        where T : class => Writes[(kind.Name, key)] = value;

    public void Delete<T>(StoredKind<T> kind, string key) => Writes[(kind.Name, key)] = null;
}
