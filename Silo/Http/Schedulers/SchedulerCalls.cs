using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Reservations;

namespace MesosOrleans.Http.Schedulers;

/// <summary>Calls of the scheduler API of Mesos 1.x as what a scheduler wants of its framework grain. They have passed <see cref="SchedulerCallRules"/>.</summary>
internal static class SchedulerCalls
{
    /// <summary>A year: what is refused for longer is refused for so long (since Mesos 1.5).</summary>
    private const double RefuseSecondsMax = 365 * 24 * 60 * 60;

    /// <summary>What a framework says of itself: its first role in both forms, its ID null if it has none.</summary>
    public static FrameworkInfo InfoOf(SubscribeMessage subscribe)
    {
        var info = subscribe.FrameworkInfo;
        return info with { Id = SchedulerCallRules.Named(info.Id), Role = info.Roles is [var role, ..] ? role : info.Role };
    }

    /// <summary>What follows from the roles as which it wants no offers until it revives; nothing if there are none.</summary>
    public static ImmutableArray<SchedulerCall> Suppress(SubscribeMessage subscribe)
    {
        ImmutableArray<string> roles = [.. InfoOf(subscribe).AllRoles().Where(subscribe.SuppressedRoles.Contains)];
        return roles.IsEmpty ? [] : [new SchedulerCall.Suppress { Roles = roles }];
    }

    /// <summary>In order.</summary>
    public static ImmutableArray<SchedulerCall> Of(SchedulerCallMessage call) => call.Type switch
    {
        SchedulerCallType.Accept => Accept(call.Accept!),
        SchedulerCallType.Decline => Decline(call.Decline!.OfferIds, call.Decline.Filters),
        SchedulerCallType.AcceptInverseOffers => [Answer(call.AcceptInverseOffers!, isAccepted: true)],
        SchedulerCallType.DeclineInverseOffers => [Answer(call.DeclineInverseOffers!, isAccepted: false)],
        SchedulerCallType.Revive => [new SchedulerCall.Revive { Roles = call.Revive?.Roles ?? [] }],
        SchedulerCallType.Suppress => [new SchedulerCall.Suppress { Roles = call.Suppress?.Roles ?? [] }],
        SchedulerCallType.Kill => [new SchedulerCall.Kill(call.Kill!.TaskId, call.Kill.SlaveId, call.Kill.KillPolicy)],
        SchedulerCallType.Shutdown => [new SchedulerCall.ShutdownExecutor(call.Shutdown!.SlaveId, call.Shutdown.ExecutorId)],
        SchedulerCallType.Acknowledge => [new SchedulerCall.Acknowledge(call.Acknowledge!.TaskId, call.Acknowledge.SlaveId, new Guid(call.Acknowledge.Uuid.AsSpan(), bigEndian: true))],
        SchedulerCallType.Reconcile => [new SchedulerCall.Reconcile(
            [.. call.Reconcile!.Tasks.Select(task => new TaskStatus { TaskId = task.TaskId, SlaveId = task.SlaveId, State = TaskState.Staging })])],
        SchedulerCallType.AcknowledgeOperationStatus => [new SchedulerCall.AcknowledgeOperation(
            call.AcknowledgeOperationStatus!.OperationId, new Guid(call.AcknowledgeOperationStatus.Uuid.AsSpan(), bigEndian: true))],
        SchedulerCallType.ReconcileOperations => [new SchedulerCall.ReconcileOperations(call.ReconcileOperations!.Operations)],
        SchedulerCallType.Message => [new SchedulerCall.Message(call.Message!.SlaveId, call.Message.ExecutorId, call.Message.Data)],
        SchedulerCallType.Request => [new SchedulerCall.Request(call.Request!.Requests)],
        _ => [],
    };

    /// <summary>Gives the image to the command of each task in a LAUNCH operation.</summary>
    public static AcceptMessage WithImage(AcceptMessage accept, string image)
    {
        return accept with { Operations = [.. accept.Operations.Select(OfOperation)] };

        OperationMessage OfOperation(OperationMessage one) =>
            one.Launch is { } launch ? one with { Launch = launch with { TaskInfos = [.. launch.TaskInfos.Select(OfTask)] } } : one;

        TaskInfo OfTask(TaskInfo task) =>
            task.Command is { } command ? task with { Command = command with { Container = new() { Image = image } } } : task;
    }

    private static ImmutableArray<SchedulerCall> Accept(AcceptMessage accept)
    {
        var (tasks, operations) = accept.Operations is [{ Type: OperationType.Launch, Id: null } only]
            ? (only.Launch!.TaskInfos, [])
            : PlacedOperation.Split(accept.Operations.Select(operation => operation.ToOperation()));
        return tasks.IsEmpty && operations.IsEmpty
            ? Decline(accept.OfferIds, accept.Filters)
            : [new SchedulerCall.Accept(accept.OfferIds, tasks, Capped(accept.Filters)) { Operations = operations }];
    }

    /// <summary>One call each: offers that are declined together need not be of one slave.</summary>
    private static ImmutableArray<SchedulerCall> Decline(ImmutableArray<OfferId> offers, Filters? filters)
    {
        var capped = Capped(filters);
        return [.. offers.Select(offer => new SchedulerCall.Accept([offer], [], capped))];
    }

    private static SchedulerCall.AnswerInverseOffers Answer(InverseOfferAnswerMessage answer, bool isAccepted) =>
        new(answer.InverseOfferIds, isAccepted, Capped(answer.Filters));

    private static Filters Capped(Filters? filters) =>
        filters is null ? Filters.Default : filters.RefuseSeconds > RefuseSecondsMax ? new Filters { RefuseSeconds = RefuseSecondsMax } : filters;
}
