namespace MesosOrleans.Services;

/// <summary>All volume operations. A change through this class is written in the current turn, and reaches the services.</summary>
internal sealed class OperationTable
{
    /// <summary>For each service.</summary>
    private const int HistoryLimit = 20;

    private readonly ServiceTable _services;
    private readonly IServiceAccess _access;
    private readonly Dictionary<string, VolumeOperation> _all = [];
    private readonly SortedDictionary<long, VolumeOperation> _active = [];
    private readonly ChangedKeys _changed = new();
    private long _sequence;

    public OperationTable(ServiceTable services, IStoredRecords stored, IServiceAccess access)
    {
        _services = services;
        _access = access;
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

    /// <summary>The IDs of the operations that were put since the last call.</summary>
    public IEnumerable<string> TakeChanged() => _changed.Take();

    public VolumeOperation? Find(string id) => _all.GetValueOrDefault(id);

    public IEnumerable<VolumeOperation> ActiveOn(string service, int number) =>
        Active.Where(one => one.Request.ServiceId == service && one.Request.Number == number);

    public VolumeOperation Add(VolumeRequest request, ServiceState service) => Put(new()
    {
        Id = $"{_services.Turn.Random.NextInt64(1L << 48):x12}",
        Sequence = _sequence + 1,
        Request = request,
        Owner = new() { User = UserFor(request, service), Role = service.Definition.Task.Role },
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

    private static bool Pauses(VolumeOperation? operation) =>
        operation is { EndedAt: null } && (operation.PausedAt ?? operation.HeldAt) is not null;

    /// <summary>
    /// A volume's files follow a new default user only when its copy starts again, so until then only the former one can read them. A
    /// backup's settings can run commands, so whoever has chosen them must have that user's rights.
    /// </summary>
    private string? UserFor(VolumeRequest request, ServiceState service)
    {
        var task = service.Definition.Task;
        if (task.User is not null || service.HolderOf(request.Number) is not { Definition.Task.User: null } copy) return task.User;

        var former = new TaskTemplate { User = copy.Task.DefaultUser ?? _access.FormerDefaultUser, Role = task.Role };
        if (former.User == _access.DefaultUser || _access.LaunchError(former) is not null) return null;

        var author = service.Definition.Principal;
        return _access.Owns(author, former) && _access.Owns(request.Principal ?? author, former) ? former.User : null;
    }

    private void Index(VolumeOperation operation)
    {
        var before = Find(operation.Id);
        _all[operation.Id] = operation;
        _changed.Add(operation.Id);
        _sequence = Math.Max(_sequence, operation.Sequence);
        _active.Remove(operation.Sequence);
        if (before?.Target is { } former) _services.SetFilling(former.Task.InstanceId, false);
        if (Pauses(before) != Pauses(operation)) SetPause(operation);
        if (operation.EndedAt is not null) return;

        _active[operation.Sequence] = operation;
        if (operation.Target is { } target) _services.SetFilling(target.Task.InstanceId, true);
    }

    private void SetPause(VolumeOperation operation)
    {
        var request = operation.Request;
        if (Pauses(operation))
        {
            var kind = OperationText.NameOf(request.Kind);
            _services.Pause(request.ServiceId, request.Number, $"copy {request.Number} is stopped for the {kind} {operation.Id}");
        }
        else
        {
            _services.Resume(request.ServiceId, request.Number);
            _services.Turn.Revive = true;
        }

        // Other services of the group may mount the volume.
        foreach (var service in _services.ServicesIn(Definitions.ServiceIds.Parent(request.ServiceId)).Where(one => one.HasData))
        {
            _services.Touch(_services.Services[service.Id]);
        }
    }
}
