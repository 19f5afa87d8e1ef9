using System.Collections.Immutable;
using MesosOrleans.Flags;
using MesosOrleans.Frameworks;
using MesosOrleans.Http.Schedulers;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Wire;

namespace MesosOrleans.Silo.Libprocess;

/// <summary>Reads the messages of scheduler drivers as calls of the v1 API, whose validation and translation then apply.</summary>
internal static class DriverRequests
{
    private const int AcceptField = 4, AcceptField022 = 10;

    private static readonly Dictionary<string, Func<ReadOnlyMemory<byte>, DriverRequest>> Readers = new(
    [
        new(SchedulerMessages.Call.Name, ReadCall),
        Reader(SchedulerMessages.RegisterFramework, it => Register(null, new(it.Framework), force: false, isLegacy: true)),
        Reader(SchedulerMessages.ReregisterFramework, it => Register(it.Framework.Id, new(it.Framework), it.Failover, isLegacy: true)),
        Reader(SchedulerMessages.UnregisterFramework, it => new DriverRequest.Submit(it.FrameworkId, [new DriverCall.Teardown()])),
        Reader(SchedulerMessages.DeactivateFramework, it => Submit(it.FrameworkId, new SchedulerCall.Deactivate())),
        Reader(SchedulerMessages.LaunchTasks, it => Accept(it.FrameworkId, new()
        {
            OfferIds = it is { OfferIds: [], OfferId: { } only } ? [only] : it.OfferIds,
            Operations = [new() { Type = OperationType.Launch, Launch = new() { TaskInfos = it.Tasks } }],
            Filters = it.Filters,
        })),
        Reader(SchedulerMessages.ReconcileTasks, it => Translate(new()
        {
            FrameworkId = it.FrameworkId,
            Type = SchedulerCallType.Reconcile,
            Reconcile = new() { Tasks = [.. it.Statuses.Select(task => new AskedTaskMessage(task.TaskId) { SlaveId = task.SlaveId })] },
        })),
        Reader(SchedulerMessages.ReviveOffers, it => Submit(it.FrameworkId, new SchedulerCall.Revive { Roles = it.Roles })),
        Reader(SchedulerMessages.ResourceRequest, it => Submit(it.FrameworkId, new SchedulerCall.Request(it.Requests))),
        Reader(TaskMessages.KillTask, it => Submit(it.FrameworkId, new SchedulerCall.Kill(it.TaskId, null, it.KillPolicy))),
        Reader(TaskMessages.StatusUpdateAcknowledgement,
            it => Submit(it.FrameworkId, new SchedulerCall.Acknowledge(it.TaskId, it.SlaveId, it.Uuid))),
        Reader(TaskMessages.FrameworkToExecutor,
            it => Submit(it.FrameworkId, new SchedulerCall.Message(it.SlaveId, it.ExecutorId, it.Data))),
    ]);

    public static IEnumerable<string> Names => Readers.Keys;

    /// <exception cref="MessageException">The message is invalid and does not even name a framework.</exception>
    public static DriverRequest Read(string name, ReadOnlyMemory<byte> body, long maxBytes)
    {
        try
        {
            return body.Length <= maxBytes
                ? Readers[name](body)
                : throw new MessageException($"The call exceeds the silo's --max_request_body of {BytesText.Format(maxBytes)}");
        }
        catch (MessageException e)
        {
            return Refuse(name, body.Span, PeerText.OneLine(e.Message));
        }
    }

    private static KeyValuePair<string, Func<ReadOnlyMemory<byte>, DriverRequest>> Reader<T>(
        MessageType<T> type, Func<T, DriverRequest> translate) => new(type.Name, body => translate(type.Read(body)));

    private static DriverRequest ReadCall(ReadOnlyMemory<byte> body)
    {
        if (Accept022(body.Span) is { } accept)
        {
            return Accept(FrameworkAt(body.Span, 1, 3), AcceptMessageCodec.Instance.FromProtobuf(accept, Dialect.Libprocess));
        }

        if (SchedulerMessages.Subscribe.Read(body) is not { Type: SchedulerCallType.Subscribe, Subscribe: { } it } call)
        {
            return Translate(SchedulerMessages.Call.Read(body));
        }

        var subscribe =
            new SubscribeMessage(it.FrameworkInfo) { SuppressedRoles = it.SuppressedRoles, OfferConstraints = it.OfferConstraints };
        return Register(call.FrameworkId, subscribe, it.Force, isLegacy: false);
    }

    /// <summary>The only Call of Mesos 0.22 is ACCEPT. It has other numbers, and a FrameworkInfo in place of the ID.</summary>
    private static byte[]? Accept022(ReadOnlySpan<byte> call) =>
        FrameworkAt(call, 1, 3) is null ? null : ProtobufPath.Find(call, AcceptField022).FirstOrDefault();

    private static DriverRequest.Register Register(FrameworkId? id, SubscribeMessage subscribe, bool force, bool isLegacy)
    {
        Validate(new() { FrameworkId = id, Type = SchedulerCallType.Subscribe, Subscribe = subscribe });
        return new(SchedulerCalls.InfoOf(subscribe), SuppressedRoles(subscribe), force, isLegacy);
    }

    private static DriverRequest.Submit Accept(FrameworkId? framework, AcceptMessage accept) =>
        Translate(new() { FrameworkId = framework, Type = SchedulerCallType.Accept, Accept = accept });

    private static DriverRequest.Submit Translate(SchedulerCallMessage call)
    {
        Validate(call);
        ImmutableArray<DriverCall> calls = call.Type switch
        {
            SchedulerCallType.Unknown or SchedulerCallType.Subscribe => throw new MessageException("There is no such call"),
            SchedulerCallType.ReconcileOperations or SchedulerCallType.AcknowledgeOperationStatus => throw NoFeedback(),
            SchedulerCallType.Accept when call.Accept!.Operations.Any(operation => operation.Id is not null) => throw NoFeedback(),
            SchedulerCallType.Teardown => [new DriverCall.Teardown()],
            SchedulerCallType.UpdateFramework =>
                [new DriverCall.Update(SchedulerCalls.InfoOf(call.UpdateFramework!), SuppressedRoles(call.UpdateFramework!))],
            _ => [.. SchedulerCalls.Of(call).Select(one => new DriverCall.Submit(one))],
        };
        return new(call.FrameworkId!.Value, calls);
    }

    private static void Validate(SchedulerCallMessage call)
    {
        if (SchedulerCallRules.Objection(call) is { } objection)
        {
            throw new MessageException(objection);
        }
    }

    /// <summary>The driver takes the offers of a refused call for used, so they are declined.</summary>
    private static DriverRequest Refuse(string name, ReadOnlySpan<byte> body, string reason)
    {
        var isCall = name == SchedulerMessages.Call.Name;
        if (name == SchedulerMessages.RegisterFramework.Name || name == SchedulerMessages.ReregisterFramework.Name
            || (isCall && ProtobufPath.Find(body, 3).Count > 0))
        {
            return new DriverRequest.InvalidRegistration(reason);
        }

        var is022 = isCall && Accept022(body) is not null;
        var beginsWithSlave = name == TaskMessages.FrameworkToExecutor.Name || name == TaskMessages.StatusUpdateAcknowledgement.Name;
        var framework = FrameworkAt(body, is022 ? [1, 3] : beginsWithSlave ? [2] : [1]) ?? throw new MessageException(reason);
        IEnumerable<string> offers = [], tasks = [];
        if (isCall)
        {
            // offer_ids; operations.launch.task_infos.task_id; operations.launch_group.task_group.tasks.task_id
            var accept = is022 ? AcceptField022 : AcceptField;
            offers = ProtobufPath.Ids(body, accept, 1);
            tasks = ProtobufPath.Ids(body, accept, 2, 2, 1, 2).Concat(ProtobufPath.Ids(body, accept, 2, 7, 2, 1, 2));
        }
        else if (name == SchedulerMessages.LaunchTasks.Name)
        {
            // offer_id; offer_ids; tasks.task_id
            offers = ProtobufPath.Ids(body, 2).Union(ProtobufPath.Ids(body, 6));
            tasks = ProtobufPath.Ids(body, 3, 2);
        }

        return new DriverRequest.Submit(framework,
        [
            new DriverCall.Refused(reason, [.. tasks.Select(task => new TaskId(task))]),
            .. offers.Select(offer => new DriverCall.Submit(new SchedulerCall.Accept([new OfferId(offer)], [], Filters.Default))),
        ]);
    }

    private static DriverRequest.Submit Submit(FrameworkId framework, SchedulerCall call) => new(framework, [new DriverCall.Submit(call)]);

    private static FrameworkId? FrameworkAt(ReadOnlySpan<byte> body, params ReadOnlySpan<int> path) =>
        ProtobufPath.Ids(body, path).LastOrDefault() is { Length: > 0 } id ? new FrameworkId(id) : null;

    private static string[] SuppressedRoles(SubscribeMessage subscribe) =>
        SchedulerCalls.Suppress(subscribe) is [SchedulerCall.Suppress suppress] ? [.. suppress.Roles] : [];

    private static MessageException NoFeedback() => new("Operation IDs and their feedback need the v1 HTTP API");
}
