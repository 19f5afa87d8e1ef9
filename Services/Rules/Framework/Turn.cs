using MesosOrleans.Protocol;
using MesosOrleans.Registrar;

namespace MesosOrleans.Services;

/// <summary>
/// Collects decisions. The scheduler stores the writes atomically, and only then launches, kills, acknowledges and answers.
/// </summary>
internal sealed class Turn(DateTimeOffset now, Random random)
{
    public DateTimeOffset Now => now;

    public Random Random => random;

    /// <summary>How long the turn has taken. It only decides how much work waits for the next turn.</summary>
    public Func<TimeSpan> Elapsed { get; init; } = () => TimeSpan.Zero;

    /// <summary>An estimate of what the turn writes and sends.</summary>
    public long Bytes { get; set; }

    public int DeferredSteps { get; set; }

    public TurnBudget Planning => field ??= new(this);

    public TurnBudget JobTimers => field ??= new(this);

    public TurnBudget JobLaunches => field ??= new(this);

    /// <summary>A null value deletes the record.</summary>
    public Dictionary<(string Kind, string Key), object?> Writes { get; } = [];

    /// <summary>A failover can lose a kill, so a workload stores its intent and repeats the kill at the task's next update.</summary>
    public List<TaskId> Kills { get; } = [];

    /// <summary>Who wants a kill and why, for the task's timeline.</summary>
    public Dictionary<TaskId, string?> KillReasons => field ??= [];

    /// <summary>Set when there is something new to launch, so that declined resources are offered again.</summary>
    public bool Revive { get; set; }

    /// <summary>Set when the offers that earlier turns have kept should be matched again. <see cref="Revive"/> implies it.</summary>
    public bool RetriesKeptOffers { get => field || Revive; set; }

    /// <summary>Set when the turn drops something that a successor of this scheduler might know.</summary>
    public bool NeedsFence { get; set; }

    /// <summary>A scheduler that was replaced would take its successor's tasks for unknown ones, so a kill needs a write too.</summary>
    public bool MustBeStored => NeedsFence || Writes.Count + Kills.Count > 0;

    /// <summary>Draws a UUID of version 4.</summary>
    public Guid NewId()
    {
        Span<byte> bytes = stackalloc byte[16];
        random.NextBytes(bytes);
        (bytes[6], bytes[8]) = ((byte)((bytes[6] & 0x0f) | 0x40), (byte)((bytes[8] & 0x3f) | 0x80));
        return new(bytes, bigEndian: true);
    }

    /// <summary>Kills every task of a copy.</summary>
    public void Kill(ServiceTask copy, string? reason)
    {
        foreach (var task in copy.UnfinishedIds().Select(id => new TaskId(id)))
        {
            Kills.Add(task);
            KillReasons[task] = reason;
        }
    }

    public void Put<T>(RecordKind<T> kind, string key, T value)
        where T : class => Writes[(kind.Name, key)] = value;

    public void Delete<T>(RecordKind<T> kind, string key) => Writes[(kind.Name, key)] = null;
}
