using System.Net;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>Launches the next helper of an operation, if an offer suits it.</summary>
internal sealed class HelperLauncher(
    SchedulerState state, OperationTable operations, OperationRules rules, TargetVolumes targets, StopGate gate, StepOrders orders)
{
    /// <summary>How long the offers of other agents wait for one from the copy's own.</summary>
    private static readonly TimeSpan HomeWait = TimeSpan.FromSeconds(2);

    private readonly ServiceTable _table = state.Services;

    public void TryLaunch(VolumeOperation operation, OfferPool pool)
    {
        if (HelperSides.Next(operation) is not { } side || !pool.IsFor(operation.Owner)) return;
        if (_table.Find(operation.Request.ServiceId) is not { } service) return;

        var copy = service.HolderOf(operation.Request.Number);
        if (!IsPlaceFor(side, operation, copy, pool) || WaitsForCopy(operation, copy) || gate.WaitOf(operation) is not null) return;

        if (PrefersHome(operation, copy, pool) && _table.Now < operation.StepSince + HomeWait)
        {
            pool.KeptUntil ??= operation.StepSince + HomeWait;
            return;
        }

        var misfit = side == HelperSide.Target
            ? TryTarget(operation, service, pool)
            : TryBorrower(operation, service, side, pool);
        if (misfit?.Describe() is not { } text) return;

        var obstacle = $"{pool.Offer.Hostname} {(text.IsState ? "is" : "has")} {text.Words}";

        // Offers are cut to fit a quota, so the agent may have much more.
        var role = operation.Owner.Role;
        if (misfit is Misfit.TooLittle && state.Agents.HasLimit(role)) obstacle += $" within the quota of role '{role}'";
        if (side == HelperSide.Target && RulesOutNamedAgent(operation, misfit))
        {
            rules.Abort(operation, VolumeOperationState.Failed, $"{obstacle}.");
        }
        else
        {
            operations.Misfits[operation.Id] = obstacle;
        }
    }

    /// <summary>No wait helps then, because the operation can take no other agent.</summary>
    private static bool RulesOutNamedAgent(VolumeOperation operation, Misfit misfit) =>
        operation is { Request.AgentId: not null, Target: null }
        && misfit is Misfit.BrokenConstraint or Misfit.OtherRegion or Misfit.RunByMesos or Misfit.NoUserNamespace;

    private static bool IsPlaceFor(HelperSide side, VolumeOperation operation, CopyState? copy, OfferPool pool) => side switch
    {
        HelperSide.Source or HelperSide.Beside => pool.AgentId == (copy?.Task ?? operation.Source)?.AgentId,
        HelperSide.Anywhere => copy?.Task.State != TaskState.Running || pool.AgentId == copy.Task.AgentId,
        _ when operation.Target is { } target => pool.AgentId == target.Task.AgentId || TargetVolumes.AreIn(pool, target),

        // A volume with the mark of a new one may never have been filled.
        _ when operation.Request.FormerInstance is { } former => VolumeMarks.Has(pool, VolumeMatcher.VolumeId(former, 0))
            && !VolumeMarks.Has(pool, VolumeMarks.IdOf(former, VolumeMarks.Filling)),
        _ when operation.Request.AgentId is { } wanted => pool.AgentId == wanted,
        _ => operation.Request.Kind != VolumeOperationKind.Move || pool.AgentId != copy?.Task.AgentId,
    };

    /// <summary>An import or a restore moves a copy only if it must, because its repository may be a directory of that machine.</summary>
    private static bool PrefersHome(VolumeOperation operation, CopyState? copy, OfferPool pool) =>
        operation is { Step: VolumeStep.Import or VolumeStep.Choose or VolumeStep.Restore, Request.AgentId: null }
        && copy is { Task.State: not TaskState.Unreachable } && copy.Task.AgentId != pool.AgentId;

    private static bool HasHooks(VolumeOperation operation) => operation is { Step: VolumeStep.Save, Request.Policy.HasHooks: true };

    /// <summary>Commands can run only in a copy that has started.</summary>
    private static bool WaitsForCopy(VolumeOperation operation, CopyState? copy) =>
        HasHooks(operation) && copy is { HasEnded: false, Task.State: not TaskState.Running };

    /// <summary>Whether the agent starts the helper only when the copy has ended. A backup's helper first locks its repository.</summary>
    private static bool IsExclusive(VolumeOperation operation) =>
        operation.Step == VolumeStep.CopyFinal || operation is { Step: VolumeStep.Export, Request.StopsCopy: true };

    private static TaskSetup SetupOfSource(VolumeOperation operation, CopyState copy, OfferPool pool)
    {
        var policy = operation.Request.Policy;
        var task = copy.Task.Containers.FirstOrDefault(one => one.Role == PodRole.Main)?.TaskId ?? copy.Task.Id;
        var helper = new VolumeHelper
        {
            IsExclusive = IsExclusive(operation),

            // A copy that has ended runs no commands, so it stays stopped instead.
            Hooks = HasHooks(operation) && !copy.HasEnded ? new(task, policy!.Before, policy.After) : null,
            TokenHash = operation.Request.TokenHash,
            Peer = operation.Helpers is [var receiver] ? new(receiver.Address, operation.Token!) : null,
        };
        return new() { Helper = helper, Mounts = HelperTasks.MountsOf(copy, pool.Offer.Resources) };
    }

    /// <summary>The copy's present version counts too, because it has written the files.</summary>
    private static bool MayServeImages(ServiceState service, int number)
    {
        TaskTemplate[] versions = [service.Definition.Task, (service.HolderOf(number)?.Definition ?? service.Definition).Task];
        var tasks = versions.Concat(versions.SelectMany(task => task.Pod?.Containers ?? []).Select(container => container.Task));
        return GroupVolumes.IsHolder(service.Definition) || tasks.Any(task => TaskBuilder.ImageOf(task) is not null);
    }

    private static string AddressOf(Offer offer) => IPAddress.TryParse(offer.Ip, out var ip)
        ? new IPEndPoint(ip, offer.Port).ToString()
        : $"{offer.Hostname}:{offer.Port}";

    private Misfit? TryBorrower(VolumeOperation operation, ServiceState service, HelperSide side, OfferPool pool)
    {
        var template = HelperTasks.TemplateOf(operation.Owner, operation.Request.Policy);

        // A machine whose CPUs are all taken must still be able to save its data.
        template = template with { Cpus = Math.Min(template.Cpus, pool.UsableBy(template).Cpus) };
        var needs = new WorkNeeds(template with { Constraints = service.Definition.Task.Constraints }, new Peers([]))
        {
            BelongsToAgent = true,
            IsAgentChosen = side != HelperSide.Anywhere,
        };
        var room = Room.In(pool.Left, needs);
        var misfit = FitRule.CheckAgent(needs, pool.Profile).Concat(FitRule.CheckRoom(template, room)).FirstOrDefault();
        if (misfit is not null) return misfit;

        var setup = side == HelperSide.Source
            ? SetupOfSource(operation, service.HolderOf(operation.Request.Number)!, pool)
            : new() { Helper = new() };

        // The copy is stopped only now that its helper has room, and the helper's agent waits for the copy's end.
        if (setup.Helper!.IsExclusive) operation = operation with { PausedAt = operation.PausedAt ?? _table.Now };
        else if (gate.IsAhead(operation)) operation = operation with { HeldAt = _table.Now };

        Launch(operation, side, pool, OfferMatcher.Pick(template, pool, room), setup);
        return null;
    }

    private Misfit? TryTarget(VolumeOperation operation, ServiceState service, OfferPool pool)
    {
        var (misfit, target, placement) = targets.Reserve(operation, service, pool);
        if (misfit is not null) return misfit;

        var token = operation.Request.Kind == VolumeOperationKind.Move ? _table.Turn.NewToken() : null;
        var helper = new VolumeHelper { TokenHash = token is null ? operation.Request.TokenHash : VolumeHelper.HashOf(token) };
        Launch(operation with { Target = target, Token = token }, HelperSide.Target, pool, placement!, new() { Helper = helper });
        return null;
    }

    private void Launch(VolumeOperation operation, HelperSide side, OfferPool pool, Placement placement, TaskSetup setup)
    {
        var service = _table.Services[operation.Request.ServiceId];
        var order = orders.Of(operation, service);

        // What comes from a backup or an archive may have the owners of an image, to which the service can return.
        var bringsOwners = operation.Step is VolumeStep.Restore or VolumeStep.Import && !pool.Offer.LacksUserNamespaces;
        var keepsOwners = bringsOwners || MayServeImages(service, operation.Request.Number);
        setup = setup with { Helper = setup.Helper! with { KeepsOwners = keepsOwners } };
        var task = HelperTasks.Build(operation, order, side, placement, setup, state.Access.DefaultUser);
        pool.Launch(task);
        pool.CountLaunchOf(RoomDemand.KeyOfOperation(operation.Id));
        var helper = new HelperTask(task.TaskId.Value, pool.AgentId, pool.Offer.Hostname) { Address = AddressOf(pool.Offer) };
        operations.Put(operation with { Helpers = operation.Helpers.Add(helper), Launches = operation.Launches + 1 });
    }
}
