namespace MesosOrleans.AgentHost.Volumes.Csi;

/// <summary>A <see cref="CsiRecord"/> in a running agent. Only <see cref="CsiUseTable"/> changes it.</summary>
internal sealed class CsiUse(CsiRecord record, SemaphoreSlim turn)
{
    private int _writers;

    public CsiRecord Record { get; set; } = record;

    /// <summary>All uses of a volume share it, because a plugin takes one call for a volume at a time.</summary>
    public SemaphoreSlim Turn => turn;

    /// <summary>Whether its container has ended, so that it only remains to be undone.</summary>
    public bool IsEnded { get; set; }

    public string Volume => Record.Claim.Volume;

    public string Plugin => Volume.Split('/', 2)[0];

    public string VolumeId => Volume.Split('/', 2)[1];

    /// <summary>Returns how many containers of the group have asked to write, in this process of the agent.</summary>
    public int AddWriter() => Interlocked.Increment(ref _writers);
}

/// <summary>The uses of external volumes on this machine. Each change is on the disk before its method returns.</summary>
internal sealed class CsiUseTable
{
    private readonly CsiRecordStore _store;
    private readonly Lock _gate = new();
    private readonly List<CsiUse> _uses = [];

    /// <exception cref="VolumeException">A record is damaged.</exception>
    public CsiUseTable(CsiRecordStore store)
    {
        _store = store;
        foreach (var record in store.ReadAll()) Add(record);
    }

    public List<CsiUse> Where(Predicate<CsiUse> condition)
    {
        lock (_gate) return _uses.FindAll(condition);
    }

    /// <summary>Begins a use, unless its owner has one of the same volume.</summary>
    public CsiUse Join(CsiRecord record)
    {
        lock (_gate)
        {
            var shared = _uses.Find(use => !use.IsEnded && use.Record.Owner == record.Owner && use.Volume == record.Claim.Volume);
            if (shared is not null) return shared;

            _store.Write(record);
            return Add(record);
        }
    }

    public void Change(CsiUse use, Func<CsiRecord, CsiRecord> change)
    {
        lock (_gate)
        {
            var record = change(use.Record);
            if (record == use.Record) return;

            _store.Write(record);
            use.Record = record;
        }
    }

    /// <summary>Marks the uses of these owners as ended, and returns those that were not yet.</summary>
    public List<CsiUse> End(Predicate<string> isOwner)
    {
        lock (_gate)
        {
            var ended = _uses.FindAll(use => !use.IsEnded && isOwner(use.Record.Owner));
            foreach (var use in ended) use.IsEnded = true;
            return ended;
        }
    }

    public void Remove(CsiUse use)
    {
        lock (_gate)
        {
            _store.Remove(use.Record);
            _uses.Remove(use);
        }
    }

    private CsiUse Add(CsiRecord record)
    {
        var turn = _uses.Find(other => other.Volume == record.Claim.Volume)?.Turn ?? new SemaphoreSlim(1);
        var use = new CsiUse(record, turn);
        _uses.Add(use);
        return use;
    }
}
