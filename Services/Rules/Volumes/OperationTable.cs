namespace MesosOrleans.Services;

/// <summary>All volume operations. A change through this class is written in the current turn, and reaches the services.</summary>
internal sealed class OperationTable
{
    /// <summary>For each service.</summary>
    private const int HistoryLimit = 20;

    private readonly ServiceTable _services;
    private readonly Dictionary<string, VolumeOperation> _all = [];
    private readonly SortedDictionary<long, VolumeOperation> _active = [];
    private long _sequence;

    public OperationTable(ServiceTable services, IStoredRecords stored)
    {
        _services = services;
        foreach (var operation in stored.All(ServiceRecords.Operation).Values.OrderBy(one => one.Sequence))
        {
            Index(operation);
        }
    }

    public IEnumerable<VolumeOperation> All => _all.Values;

    /// <summary>Those that have not ended, oldest first.</summary>
    public IReadOnlyCollection<VolumeOperation> Active => _active.Values;

    /// <summary>Why an operation has not got an offer that it could use, by its ID.</summary>
    public Dictionary<string, string> Misfits { get; } = [];

    public string DescribeWait(VolumeOperation operation) => Misfits.GetValueOrDefault(operation.Id) ?? HelperSides.Next(operation) switch
    {
        HelperSide.Source or HelperSide.Beside => $"the agent on {operation.Source?.Host} has offered no room",
        _ when operation is { Target: not null } or { Request.AgentId: not null } => "the target agent has offered no room",
        _ when operation.Request.Kind == VolumeOperationKind.Move => "no other agent has offered room",
        _ => "no agent has offered room",
    };

    public VolumeOperation? Find(string id) => _all.GetValueOrDefault(id);

    public IEnumerable<VolumeOperation> ActiveOn(string service, int number) =>
        Active.Where(one => one.Request.ServiceId == service && one.Request.Number == number);

    public VolumeOperation Add(VolumeRequest request, TaskTemplate owner) => Put(new()
    {
        Id = $"{_services.Turn.Random.NextInt64(1L << 48):x12}",
        Sequence = _sequence + 1,
        Request = request,
        Owner = new() { User = owner.User, Role = owner.Role },
        RequestedAt = _services.Now,
    });

    public VolumeOperation Put(VolumeOperation operation)
    {
        var before = Find(operation.Id);
        _services.Turn.Put(ServiceRecords.Operation, operation.Id, operation);
        _services.Turn.Bytes += DefinitionSizes.PerTask;
        var side = HelperSides.Next(operation);
        if (side is not null && (before?.Step != operation.Step || HelperSides.Next(before!) != side))
        {
            _services.Turn.Revive = true;
            Misfits.Remove(operation.Id);
        }

        Index(operation);
        if (operation.EndedAt is not null)
        {
            Misfits.Remove(operation.Id);
            Trim(operation.Request.ServiceId, HistoryLimit);
        }

        return operation;
    }

    /// <summary>Forgets the ended operations of a service, except the newest.</summary>
    public void Trim(string service, int kept)
    {
        var ended = All.Where(one => one.EndedAt is not null && one.Request.ServiceId == service);
        foreach (var operation in ended.OrderByDescending(one => one.Sequence).Skip(kept).ToList())
        {
            _all.Remove(operation.Id);
            _services.Turn.Delete(ServiceRecords.Operation, operation.Id);
        }
    }

    private static bool Pauses(VolumeOperation? operation) => operation is { PausedAt: not null, EndedAt: null };

    private void Index(VolumeOperation operation)
    {
        var before = Find(operation.Id);
        _all[operation.Id] = operation;
        _sequence = Math.Max(_sequence, operation.Sequence);
        _active.Remove(operation.Sequence);
        if (before?.Target is { } former) _services.Filling.Remove(former.Task.InstanceId);
        if (Pauses(before) != Pauses(operation)) SetPause(operation);
        if (operation.EndedAt is not null) return;

        _active[operation.Sequence] = operation;
        if (operation.Target is { } target) _services.Filling.Add(target.Task.InstanceId);
    }

    private void SetPause(VolumeOperation operation)
    {
        var request = operation.Request;
        if (Pauses(operation))
        {
            var kind = OperationText.NameOf(request.Kind);
            _services.Pauses[(request.ServiceId, request.Number)] = $"copy {request.Number} is stopped for the {kind} {operation.Id}";
        }
        else
        {
            _services.Pauses.Remove((request.ServiceId, request.Number));
            _services.Turn.Revive = true;
        }

        // Other services of the group may mount the volume.
        foreach (var service in _services.ServicesIn(Marathon.ServiceIds.Parent(request.ServiceId)).Where(one => one.HasData))
        {
            _services.Touch(_services.Services[service.Id]);
        }
    }
}
