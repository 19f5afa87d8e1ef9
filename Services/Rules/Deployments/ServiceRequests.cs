namespace MesosOrleans.Services;

/// <summary>Checks the rights of users' requests, and carries them out.</summary>
internal sealed class ServiceRequests(
    ServiceTable table, DeploymentRules deployments, CopyRules copies, OrphanVolumes orphans, IServiceAccess access,
    PublishRules publishing, UseRules uses, GroupVolumes volumes, QueueGrants grants, Jobs.JobRequests jobRequests)
{
    /// <param name="change">The request.</param>
    /// <param name="sizeError">Says why the new definitions are too large to store.</param>
    /// <param name="gateRefusals">Why the launch gate would refuse the tasks of a new definition, by the service's ID.</param>
    public ServiceResult Change(
        ServiceChange change, Func<IEnumerable<ServiceDefinition>, string?>? sizeError = null,
        IReadOnlyDictionary<string, string>? gateRefusals = null)
    {
        // Planning changes nothing, so a definition that makes it throw can simply be refused.
        ChangePlan plan = null!;
        var error = RuleFailure.Catch(() => (plan = new(table, access, change)).Result())
            ?? sizeError?.Invoke(plan.Edits.Where(edit => edit is { Action: not null, After: not null }).Select(edit => edit.After!));
        return error is null ? Start(plan, gateRefusals) : Refusals.Invalid("/", error);
    }

    public ServiceResult Kill(ServiceKill kill)
    {
        if (kill.TaskIds.FirstOrDefault(id => Find(id) is null) is { } unknown)
        {
            return Refusals.Of(ServiceRefusal.NotFound, $"Task '{unknown}' does not exist");
        }

        var victims = kill.TaskIds.Select(id => Find(id)!).Distinct().ToList();
        var result = Forbidden(kill.Principal, victims.SelectMany(copy => new[] { copy.Definition, copy.Service.Definition }))
            ?? (kill.Scale ? ScaleDown(victims, kill) : new());
        if (result.Refusal is not null)
        {
            return result;
        }

        foreach (var killed in victims.Where(copy => kill.Scale && copy.IsLive).GroupBy(copy => copy.Service, copy => copy.Number))
        {
            var (service, count) = (killed.Key, killed.Key.Definition.Instances);
            var others = service.Numbers.All.Except(killed).Take(Math.Min(count, service.Copies.Count + CopyDemands.LaunchesMax));
            table.Put(service, CopyNumbers.Of(others).StoreIn(service.Record));
        }

        victims.ForEach(copy => copy.StopReason ??= $"by {kill.Principal ?? "a user without a login"}, on request");
        victims.ForEach(copy => copies.Stop(copy, kill.Wipe));
        return result with { Tasks = [.. victims.Select(copy => copy.Task)] };
    }

    public ServiceResult Promote(string id, string? principal) => Steer(id, principal, deployment =>
    {
        if (deployment.Promotable.Count == 0)
        {
            return Refusals.Invalid("/", deployments.ServicesOf(deployment).Any(service => service.Record.CanaryBase is not null)
                ? $"The canaries of deployment {id} are not healthy yet."
                : $"Deployment {id} has no canaries to promote.");
        }

        deployments.Promote(deployment, deployment.Promotable);
        return new() { Deployment = deployment.Record };
    });

    public ServiceResult Cancel(string id, bool revert, string? principal) => Steer(id, principal, deployment =>
    {
        var targets = deployment.Record.Actions
            .Select(action => RevertTargets.Undo(table.Services[action.ServiceId], deployment.Record, action));
        var result = revert ? Start(deployments.PlanRevert(deployment, targets, principal)) : null;
        if (result?.Refusal is null)
        {
            deployments.End(deployment, DeploymentState.Cancelled, $"Cancelled by {principal ?? "a user"}.", result?.Deployment?.Id);
        }

        return result ?? new() { Deployment = deployment.Record };
    });

    public ServiceResult ResetDelay(string id, string? principal)
    {
        var service = table.Find(id);
        if ((service is null ? Refusals.UnknownService(id) : Forbidden(principal, [service.Definition])) is { } refusal)
        {
            return refusal;
        }

        service!.Backoffs.Clear();
        table.Touch(service);
        return new();
    }

    private CopyState? Find(string id) =>
        (table.FindTask(id) ?? table.Copies.GetValueOrDefault(id)) is { Service.Record.IsDeleted: false } copy ? copy : null;

    private ServiceResult ScaleDown(List<CopyState> victims, ServiceKill kill)
    {
        var edits = victims.Where(copy => copy.IsLive).CountBy(copy => copy.Service).Select(killed => new ServiceEdit
        {
            Id = killed.Key.Id,
            Definition = killed.Key.Definition with { Instances = Math.Max(0, killed.Key.Definition.Instances - killed.Value) },
        });
        return victims.Find(copy => copy.Service.Definition.EveryAgent) is { Service.Id: var id }
            ? Refusals.Invalid("/instances", $"{id} runs on every agent. Change its constraints to run fewer copies.")
            : Change(new() { Edits = [.. edits], Force = kill.Force, Principal = kill.Principal });
    }

    private ServiceResult Steer(string id, string? principal, Func<RunningDeployment, ServiceResult> act) =>
        deployments.Running.TryGetValue(id, out var deployment)
            ? Forbidden(principal, deployments.ServicesOf(deployment).SelectMany(InUse))
                ?? ForbiddenJobs(principal, JobsOf(deployment)) ?? act(deployment)
            : Refusals.UnknownDeployment(id);

    private ServiceResult Start(ChangePlan plan, IReadOnlyDictionary<string, string>? gateRefusals = null)
    {
        var touched = plan.Edits.Select(edit => table.Services.GetValueOrDefault(edit.Id)).OfType<ServiceState>()
            .Concat(plan.Change.Force ? plan.Locks.SelectMany(deployments.ServicesOf) : []);
        var stored = touched.SelectMany(InUse).Concat(plan.Reverts is null ? [] : plan.Edits.Select(edit => edit.After));
        return Forbidden(plan.Change.Principal, stored) ?? ForbiddenToRun(plan)
            ?? ForbiddenJobs(plan.Change.Principal, plan.Jobs.Runs.Concat(plan.Change.Force ? plan.Locks.SelectMany(JobsOf) : []))
            ?? jobRequests.Refusal(plan.Change, table.Turn) ?? grants.Refusal(plan)
            ?? Unlaunchable(plan) ?? RefusedByGate(plan, gateRefusals)
            ?? (plan.Reverts is null ? OverLimit(plan) ?? uses.Refusal(plan) ?? volumes.Refusal(plan) : null) ?? publishing.Refusal(plan)
            ?? plan.Edits.Select(edit => orphans.Denial(edit) ?? orphans.Conflict(edit)).FirstOrDefault(no => no is not null)
            ?? StartUnlessBackupsGo(plan);
    }

    /// <summary>A plan is not refused. Its result has the words instead.</summary>
    private ServiceResult StartUnlessBackupsGo(ChangePlan plan)
    {
        var deletions = plan.Edits.Select(edit => BackupRules.DescribeDeletions(table.Find(edit.Id), edit.After)).OfType<string>();
        if (plan.Change.MayDeleteBackups || string.Join(' ', deletions) is not { Length: > 0 } text) return deployments.Start(plan);
        if (plan.Change is not { DryRun: true, HeedsLocks: false }) return Refusals.Of(ServiceRefusal.DeletesBackups, text);

        var result = deployments.Start(plan);
        return result with { Message = result.Message ?? text };
    }

    private IEnumerable<Jobs.JobDefinition> JobsOf(RunningDeployment deployment) =>
        deployment.Record.Jobs.Select(entry => table.Jobs.Find(entry.JobId)?.Definition).OfType<Jobs.JobDefinition>();

    private ServiceResult? ForbiddenJobs(string? principal, IEnumerable<Jobs.JobDefinition> jobs)
    {
        var refusals = jobs.Select(job => access.RefusalForStored(principal, job.Task, hasVolumes: false));
        return refusals.FirstOrDefault(refusal => refusal is not null) is { } first ? Refusals.Of(ServiceRefusal.Forbidden, first) : null;
    }

    private ServiceResult? OverLimit(ChangePlan plan)
    {
        var configured = plan.Edits.Where(edit => edit.Action is DeploymentActionType.Start or DeploymentActionType.Restart);
        List<(string, IEnumerable<Holding>)> holdings =
        [
            .. configured.Select(edit => (edit.Id, Holding.Of(Stored(edit.Id).Prepend(edit.After!).Take(VersionStore.VersionsKept)))),
            .. plan.ChangedGroups.Select(group => (Holding.KeyOfGroup(group.Id), Holding.Of(group))),
        ];
        if (plan.Edits.Select(DefinitionSizes.Validate).FirstOrDefault(no => no is not null) is { } tooLarge) return tooLarge;

        var groupBytes = plan.ChangedGroups.Sum(GrowthOf);
        var bytes = configured.Sum(edit => DefinitionSizes.Of(edit.After!)) + groupBytes;
        var isRepair = groupBytes <= 0 && configured.All(edit => Repairs(edit.After!));
        var full = table.Capacity.Refusal(plan.Change.Principal, holdings)
            ?? table.Capacity.Refusal(plan.Change.Principal, SharedPool.ServiceBytes, bytes, isRepair);
        return full is null ? null : Refusals.Of(ServiceRefusal.Full, full);

        // A rollback may go to any stored version, so all of them count.
        bool Repairs(ServiceDefinition next) =>
            Stored(next.Id).Any(version => DefinitionSizes.Of(next) <= DefinitionSizes.Of(version) + SharedCapacity.MaxRepairBytes);

        long GrowthOf(ServiceGroup group) =>
            StoredSizes.Of(group) - (table.Draft.Groups.TryGetValue(group.Id, out var former) ? StoredSizes.Of(former) : 0);

        IEnumerable<ServiceDefinition> Stored(string id) => table.Services.GetValueOrDefault(id)?.Versions ?? [];
    }

    private ServiceResult? Unlaunchable(ChangePlan plan) =>
        plan.Edits.Select(edit => edit.After is { } after ? access.LaunchError(after.Task) : null)
            .FirstOrDefault(error => error is not null) is { } message ? Refusals.Of(ServiceRefusal.Forbidden, message) : null;

    /// <summary>A service that has lost a privilege can still be scaled, suspended or removed.</summary>
    private static ServiceResult? RefusedByGate(ChangePlan plan, IReadOnlyDictionary<string, string>? refusals)
    {
        foreach (var edit in plan.Edits.Where(edit => edit.Action is DeploymentActionType.Start or DeploymentActionType.Restart))
        {
            if (refusals?.GetValueOrDefault(edit.Id) is { } refusal) return Refusals.Of(ServiceRefusal.NotGranted, $"{edit.Id}: {refusal}");
        }

        return null;
    }

    /// <summary>The versions that a change may stop, or start by failing.</summary>
    private static IEnumerable<ServiceDefinition?> InUse(ServiceState service) =>
        [service.Definition, service.Served, service.Find(service.Record.CanaryBase)];

    private static ServiceResult? FirstRefusal(IEnumerable<ServiceDefinition?> definitions, Func<ServiceDefinition, string?> check) =>
        definitions.OfType<ServiceDefinition>().Select(check).FirstOrDefault(refusal => refusal is not null) is { } message
            ? Refusals.Of(ServiceRefusal.Forbidden, message)
            : null;

    private ServiceResult? Forbidden(string? principal, IEnumerable<ServiceDefinition?> stored) =>
        FirstRefusal(stored, one => access.RefusalForStored(principal, one.Task, !one.Volumes.IsEmpty));

    /// <summary>The request gave these definitions, so the refusal names their user or role.</summary>
    private ServiceResult? ForbiddenToRun(ChangePlan plan) =>
        FirstRefusal(plan.Edits.Select(edit => edit.After), one => access.Refusal(plan.Change.Principal, one.Task, !one.Volumes.IsEmpty));
}
