using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.Http.Schedulers;

/// <summary>
/// What a call of a scheduler must hold before anybody asks whose it is (the scheduler API of Mesos 1.x). The first objection counts, so the order is part of the rule.
/// </summary>
internal static class SchedulerCallRules
{
    private const int UuidBytes = 16;

    private static readonly ImmutableArray<Func<SchedulerCallMessage, string?>> Rules =
    [
        call => call.Type is null ? Expecting("type") : null,
        call => call is { Type: SchedulerCallType.Subscribe, Subscribe: null } ? Expecting("subscribe") : null,
        call => call is { Type: SchedulerCallType.Subscribe, Subscribe: { } subscribe } && Named(call.FrameworkId) != Named(subscribe.FrameworkInfo.Id)
            ? "'framework_id' differs from 'subscribe.framework_info.id'"
            : null,
        call => call.Type is not SchedulerCallType.Subscribe && Named(call.FrameworkId) is null ? Expecting("framework_id") : null,
        call => MissingPart(call) is { } part ? Expecting(part) : null,
        call => call is { Type: SchedulerCallType.Accept, Accept: { } accept } ? Objection(accept) : null,
        call => call is { Type: SchedulerCallType.Acknowledge, Acknowledge: { } acknowledge } ? Objection(acknowledge.Uuid) : null,
        call => call is { Type: SchedulerCallType.AcknowledgeOperationStatus, AcknowledgeOperationStatus: { } acknowledge } ? Objection(acknowledge.Uuid) : null,
        call => call is { Type: SchedulerCallType.AcknowledgeOperationStatus, AcknowledgeOperationStatus.SlaveId: null } ? Expecting("agent_id") : null,
        call => call is { Type: SchedulerCallType.UpdateFramework, UpdateFramework: { } update } && Named(call.FrameworkId) != Named(update.FrameworkInfo.Id)
            ? "'framework_id' differs from 'update_framework.framework_info.id'"
            : null,
        call => (call.Type is SchedulerCallType.Subscribe ? call.Subscribe : call.Type is SchedulerCallType.UpdateFramework ? call.UpdateFramework : null)
            is { OfferConstraints.RoleConstraints.IsEmpty: false }
            ? "'offer_constraints' are not supported: decline what does not fit, with a long 'refuse_seconds'"
            : null,
    ];

    /// <summary>Why the call is refused, as the scheduler is told; null if it is not.</summary>
    public static string? Objection(SchedulerCallMessage call)
    {
        foreach (var rule in Rules)
        {
            if (rule(call) is { } objection)
                return $"Failed to validate scheduler::Call: {objection}";
        }

        return null;
    }

    /// <summary>An empty ID counts as none: there are clients that send every field.</summary>
    public static FrameworkId? Named(FrameworkId? id) => string.IsNullOrEmpty(id?.Value) ? null : id;

    private static string? MissingPart(SchedulerCallMessage call) => call switch
    {
        { Type: SchedulerCallType.Accept, Accept: null } => "accept",
        { Type: SchedulerCallType.Decline, Decline: null } => "decline",
        { Type: SchedulerCallType.AcceptInverseOffers, AcceptInverseOffers: null } => "accept_inverse_offers",
        { Type: SchedulerCallType.DeclineInverseOffers, DeclineInverseOffers: null } => "decline_inverse_offers",
        { Type: SchedulerCallType.Kill, Kill: null } => "kill",
        { Type: SchedulerCallType.Shutdown, Shutdown: null } => "shutdown",
        { Type: SchedulerCallType.Acknowledge, Acknowledge: null } => "acknowledge",
        { Type: SchedulerCallType.AcknowledgeOperationStatus, AcknowledgeOperationStatus: null } => "acknowledge_operation_status",
        { Type: SchedulerCallType.Reconcile, Reconcile: null } => "reconcile",
        { Type: SchedulerCallType.ReconcileOperations, ReconcileOperations: null } => "reconcile_operations",
        { Type: SchedulerCallType.Message, Message: null } => "message",
        { Type: SchedulerCallType.Request, Request: null } => "request",
        { Type: SchedulerCallType.UpdateFramework, UpdateFramework: null } => "update_framework",
        _ => null,
    };

    /// <summary>What cannot be done is refused with the whole call, before an offer is used up for it.</summary>
    private static string? Objection(AcceptMessage accept)
    {
        try
        {
            foreach (var operation in accept.Operations.Where(one => one is not { Type: OperationType.Launch, Launch: not null }))
                _ = operation.ToOperation();
            return null;
        }
        catch (MessageException e)
        {
            return e.Message;
        }
    }

    private static string? Objection(ImmutableArray<byte> uuid) => uuid.Length == UuidBytes ? null : $"Not a valid UUID: expected {UuidBytes} bytes and not {uuid.Length}";

    private static string Expecting(string field) => $"Expecting '{field}' to be present";
}
