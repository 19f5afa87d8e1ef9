using MesosOrleans.Http.Schedulers;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.Bench.Fuzz;

/// <summary>What schedulers say over HTTP: each form, and what a silo makes of the calls that it takes.</summary>
internal static class SchedulerTargets
{
    private const string Framework = "\"framework_id\": {\"value\": \"f\"}";

    private static readonly string[] Calls =
    [
        """{"type": "SUBSCRIBE", "subscribe": {"framework_info": {"user": "u", "name": "n", "roles": ["ads"], "failover_timeout": 5, "capabilities": [{"type": "MULTI_ROLE"}], "labels": {"labels": [{"key": "k"}]}}, "suppressed_roles": ["ads"]}}""",
        "{" + Framework + """, "type": "ACCEPT", "accept": {"offer_ids": [{"value": "o"}], "operations": [{"type": "LAUNCH", "launch": {"task_infos": [{"name": "n", "task_id": {"value": "t"}, "agent_id": {"value": "s"}, "command": {"value": "true"}, "resources": [{"name": "cpus", "type": "SCALAR", "scalar": {"value": 0.5}, "allocation_info": {"role": "ads"}, "reservations": [{"type": "STATIC", "role": "ads"}]}]}]}}], "filters": {"refuse_seconds": 1e9}}}""",
        "{" + Framework + """, "type": "DECLINE", "decline": {"offer_ids": [{"value": "o"}, {"value": "p"}]}}""",
        "{" + Framework + """, "type": "ACKNOWLEDGE", "acknowledge": {"agent_id": {"value": "s"}, "task_id": {"value": "t"}, "uuid": "AAECAwQFBgcICQoLDA0ODw=="}}""",
        "{" + Framework + """, "type": "RECONCILE", "reconcile": {"tasks": [{"task_id": {"value": "t"}, "agent_id": {"value": "s"}}]}}""",
        "{" + Framework + """, "type": "MESSAGE", "message": {"agent_id": {"value": "s"}, "executor_id": {"value": "e"}, "data": "AAEC"}}""",
    ];

    public static IReadOnlyList<FuzzTarget> All { get; } =
    [
        FuzzTarget.Message("scheduler-call.json", SchedulerCallMessageCodec.Instance, MessageFormat.Json, Dialect.V1, Calls),
        FuzzTarget.Message("scheduler-call.protobuf", SchedulerCallMessageCodec.Instance, MessageFormat.Protobuf, Dialect.V1, Calls),
        new("scheduler-call", FuzzTarget.Bytes(Calls), Translate),
    ];

    /// <summary>What has passed the rules can be carried out: nothing that it needs is missing.</summary>
    private static bool Translate(ReadOnlySpan<byte> input)
    {
        try
        {
            var call = SchedulerCallMessageCodec.Instance.FromJson(input, Dialect.V1);
            if (SchedulerCallRules.Objection(call) is not null)
                return false;
            return call.Type is SchedulerCallType.Subscribe ? SchedulerCalls.InfoOf(call.Subscribe!).Role is not null : !SchedulerCalls.Of(call).IsDefault;
        }
        catch (Exception e) when (e is MessageException or System.Text.Json.JsonException)
        {
            return false;
        }
    }
}
