using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>Checks users' requests for volume operations. Whoever may change a service may read and replace its data.</summary>
internal sealed class VolumeRequests(
    SchedulerState state, OperationTable operations, OperationRules rules, VolumeSwitch switches, IServiceAccess access)
{
    /// <summary>Keeps one user's lists and exports from filling the registry.</summary>
    private const int MaxActivePerService = 100;

    public VolumeResult Start(VolumeRequest request)
    {
        var (own, refusal) = Admit(request);
        if (own is null) return refusal!;

        List<VolumeRequest> all = [own];
        foreach (var companion in LeftBehindBy(own))
        {
            var (partner, obstacle) = Follow(own, companion);
            if (partner is null) return obstacle! with { Message = $"{companion.Id[1..]} is mounted together with it. {obstacle.Message}" };

            all.Add(partner);
        }

        var party = all.Count > 1 ? state.Services.Turn.NewToken() : null;
        return new(all.ConvertAll(one => Add(one with { Party = party }))[0]);
    }

    public VolumeResult Cancel(string id, string? principal)
    {
        if (operations.Find(id) is not { } operation || !access.Shows(principal, operation.Owner))
        {
            return VolumeResult.Refused(ServiceRefusal.NotFound, $"Volume operation '{id}' does not exist");
        }

        if (access.RefusalForStored(principal, operation.Owner, hasVolumes: true) is { } denial)
        {
            return VolumeResult.Refused(ServiceRefusal.Forbidden, denial);
        }

        if (operation.State == VolumeOperationState.Succeeded)
        {
            return VolumeResult.Refused(ServiceRefusal.Locked, $"Volume operation {id} has succeeded already");
        }

        if (operation.State == VolumeOperationState.Running)
        {
            rules.Abort(operation, VolumeOperationState.Cancelled, $"Cancelled by {principal ?? "a user"}.");
        }

        return new(operations.Find(id));
    }

    private static string? Validate(VolumeRequest request, ServiceState service, CopyState? copy)
    {
        var definition = service.Definition;
        if (definition.Volumes.IsEmpty)
        {
            var holders = string.Join(", ", GroupVolumes.HoldersOf(Work.Of(definition)).Select(id => id[1..]));
            return $"{service.Id} has no persistent volume" + (holders == "" ? "" : $" of its own: name the group's volume, {holders}");
        }

        if (definition.IsRecovered) return RecoveredDefinitions.Advice;
        if (request.ReadsVolumes && service.Disputed.Contains(request.Number))
        {
            return $"{request.CopyName} has two volumes: choose one first, as 'mesos status' says";
        }

        if (request.ReadsVolumes) return ValidateSource(request, definition, copy);

        var isKnown = copy is not null || (!definition.EveryAgent && (request.Number == 0 || service.Numbers.Contains(request.Number)));
        if (!isKnown && request.FillsVolumes) return $"{service.Id} has no copy {request.Number}: scale it first";

        var isElsewhere = definition.EveryAgent && request.AgentId is { } agent && agent != copy?.Task.AgentId;
        return isElsewhere ? $"{service.Id} runs on every agent, so a copy's new volume must be on the agent of its old one" : null;
    }

    private static string? ValidateSource(VolumeRequest request, ServiceDefinition definition, CopyState? copy)
    {
        if (copy is null or { HasNeverRun: true }) return $"{request.CopyName} has no volume with data: 'mesos volumes' lists them";
        if (request.Kind != VolumeOperationKind.Export && copy.Record.IsSuperseded) return CopyPauses.DescribeSuperseded(copy);
        if (request.Kind != VolumeOperationKind.Move) return null;
        if (definition.EveryAgent) return $"{definition.Id} runs on every agent, so its copies cannot move";

        return request.AgentId == copy.Task.AgentId ? $"{request.CopyName} is on {copy.Task.Host} already" : null;
    }

    private static Admission Refuse(ServiceRefusal refusal, string message) => new(null, VolumeResult.Refused(refusal, message));

    private Admission Admit(VolumeRequest request)
    {
        if (state.Services.Find(request.ServiceId) is not { } service || !access.Shows(request.Principal, service.Definition.Task))
        {
            return Refuse(ServiceRefusal.NotFound, $"Service '{request.ServiceId}' does not exist");
        }

        var copy = service.HolderOf(request.Number);
        if (Denial(request.Principal, service, copy) is { } denial) return Refuse(ServiceRefusal.Forbidden, denial);
        if (Validate(request, service, copy) is { } error) return Refuse(ServiceRefusal.Invalid, error);
        if (FindObstacle(request) is { } obstacle) return Refuse(ServiceRefusal.Locked, obstacle);
        if (request.Kind == VolumeOperationKind.Revert) return AdmitRevert(request, service);
        if (request.RemovesKey && SharesRepository(service))
        {
            return Refuse(ServiceRefusal.Locked, "Another service uses this repository with another secret, which may have the same "
                + "password. Remove the key with 'restic key remove' once that service has its own");
        }

        return new(service.Definition.EveryAgent && request.FillsVolumes ? request with { AgentId = copy!.Task.AgentId } : request, null);
    }

    private Admission AdmitRevert(VolumeRequest request, ServiceState service)
    {
        // The volume of an earlier service with this name may be another team's.
        var former = switches.FindFormer(service, request.Number, request.FormerInstance);
        var owner = former?.OwnDefinition!.Task;
        if (former is null || former.Task.Role != service.Definition.Task.Role
            || access.RefusalForStored(request.Principal, owner!, hasVolumes: true) is not null)
        {
            var wanted = $"former volume {request.FormerInstance}".TrimEnd();
            return Refuse(ServiceRefusal.Invalid, $"{request.CopyName} has no {wanted}: 'mesos volumes' lists them");
        }

        var paths = former.OwnDefinition!.Volumes.Select(volume => volume.ContainerPath);
        return paths.SequenceEqual(service.Definition.Volumes.Select(volume => volume.ContainerPath))
            ? new(request with { FormerInstance = former.Task.InstanceId, AgentId = former.Task.AgentId }, null)
            : Refuse(ServiceRefusal.Invalid, $"The former volumes of {request.CopyName} are {string.Join(", ", paths)}");
    }

    /// <summary>The shared volumes that are mounted together with this one, and would then be on another machine than it.</summary>
    private List<ServiceState> LeftBehindBy(VolumeRequest request)
    {
        var service = state.Services.Services[request.ServiceId];
        var source = service.HolderOf(request.Number)?.Task;
        if (!GroupVolumes.IsHolder(service.Definition) || source is null or { State: TaskState.Unreachable }) return [];

        var leaves = request.Kind == VolumeOperationKind.Move || (request.AgentId ?? source.AgentId) != source.AgentId;
        var companions = state.Setups.Volumes.Companions(service.Definition).Select(state.Services.Find).OfType<ServiceState>();
        return leaves ? [.. companions.Where(one => one.HolderOf(0)?.Task.AgentId == source.AgentId)] : [];
    }

    /// <summary>A move and a revert take such a volume along. An import or a restore has no data for it.</summary>
    private Admission Follow(VolumeRequest leader, ServiceState companion)
    {
        if (leader.Kind is not (VolumeOperationKind.Move or VolumeOperationKind.Revert))
        {
            return Refuse(ServiceRefusal.Invalid, "Name no agent, and move both afterwards");
        }

        var admission = Admit(leader with { ServiceId = companion.Id, FormerInstance = null });
        return admission.Request is { } partner && partner.AgentId != leader.AgentId
            ? Refuse(ServiceRefusal.Invalid, "Its former volume is on another machine: move both there first")
            : admission;
    }

    private VolumeOperation Add(VolumeRequest request)
    {
        if (request.Kind is VolumeOperationKind.Import or VolumeOperationKind.Restore or VolumeOperationKind.Revert) CancelBackups(request);

        return operations.Add(request, state.Services.Services[request.ServiceId]);
    }

    /// <summary>One repository can have several addresses, and an address can be in a secret.</summary>
    private bool SharesRepository(ServiceState service)
    {
        var own = service.Definition;
        var ids = IdsOf(service).ToList();
        return state.Services.Services.Values.Any(other => other.Definition.Backup is { } policy
            && (other.Definition.Task.Role, policy.PasswordSecret) != (own.Task.Role, own.Backup?.PasswordSecret)
            && ((policy.Repository is not null && policy.Repository == own.Backup?.Repository) || IdsOf(other).Any(ids.Contains)));

        static IEnumerable<string> IdsOf(ServiceState one) =>
            (one.Backups?.Copies ?? []).Select(copy => copy.RepositoryId).OfType<string>();
    }

    /// <summary>The data belongs to the version that has written it, which may have another user than the newest.</summary>
    private string? Denial(string? principal, ServiceState service, CopyState? copy)
    {
        var task = service.Definition.Task;
        return access.RefusalForStored(principal, task, hasVolumes: true)
            ?? access.RefusalForStored(principal, copy?.Definition.Task ?? task, hasVolumes: true)
            ?? access.LaunchError(task);
    }

    private string? FindObstacle(VolumeRequest request)
    {
        if (state.Recovery.ExclusivePause is { } pause) return $"Try again later, because {pause}";
        if (operations.Active.Count(one => one.Request.ServiceId == request.ServiceId) >= MaxActivePerService)
        {
            return $"{request.ServiceId} has {MaxActivePerService} volume operations under way: wait for some to end";
        }

        var others = operations.ActiveOn(request.ServiceId, request.Number).Where(one => one.State == VolumeOperationState.Running);
        if (others.FirstOrDefault(other => Conflicts(other.Request, request)) is not { } busy) return null;

        var kind = OperationText.NameOf(busy.Request.Kind);
        return $"The {kind} {busy.Id} of {request.CopyName} is under way: wait for it, or run 'mesos volumes cancel {busy.Id}'";

        // Anything else queues behind a backup, which a schedule may have started just now.
        static bool Conflicts(VolumeRequest active, VolumeRequest wanted) => !active.NeedsOnlyRepository && !wanted.NeedsOnlyRepository
            && (active.Kind != VolumeOperationKind.Backup || wanted.Kind == VolumeOperationKind.Backup);
    }

    /// <summary>A backup may be waiting for the very machine whose loss is the reason for the restore.</summary>
    private void CancelBackups(VolumeRequest request)
    {
        var backups = operations.ActiveOn(request.ServiceId, request.Number)
            .Where(one => one is { Request.Kind: VolumeOperationKind.Backup, State: VolumeOperationState.Running });
        foreach (var backup in backups.ToList())
        {
            rules.Abort(backup, VolumeOperationState.Cancelled, "The volume is being replaced.");
        }
    }

    /// <summary>The request as it is to be stored, or its refusal.</summary>
    private sealed record Admission(VolumeRequest? Request, VolumeResult? Refusal);
}
