using System.Runtime.InteropServices;
using System.Text.Json;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Tasks;

namespace MesosOrleans.Metrics;

/// <summary>
/// The keys <c>master/frameworks/NAME/ID/…</c> of one framework (Mesos 1.11 <c>src/master/metrics.cpp</c>). They are no instruments,
/// because OpenTelemetry would keep the series of ended frameworks. The grain counts, and any thread reads.
/// </summary>
internal sealed class FrameworkMetrics
{
    public const string Prefix = "master/frameworks/", PrincipalPrefix = "frameworks/";

    private const string Subscribed = "subscribed", Calls = "calls", Events = "events";

    private static readonly Dictionary<ToldState, string> StateKeys = Enum.GetValues<ToldState>().ToDictionary(
        state => state, state => $"tasks/{(IsActive(state) ? "active" : "terminal")}/{((TaskState)state).WireName().ToLowerInvariant()}");

    private static readonly Dictionary<OperationType, string> OperationKeys = Enum.GetValues<OperationType>().Where(type => type != 0)
        .ToDictionary(type => type, type => "operations/" + JsonNamingPolicy.SnakeCaseLower.ConvertName(type.ToString()));

    private static readonly string[] Names =
    [
        Calls, Events, "operations", .. StateKeys.Values, .. OperationKeys.Values,
        .. MetricNames.Each("calls/", "subscribe accept decline revive suppress kill shutdown acknowledge reconcile reconcile_operations "
            + "message request acknowledge_operation_status"),
        .. MetricNames.Each("events/", "subscribed offers rescind update update_operation_status message failure error "
            + "inverse_offers rescind_inverse_offer"),
        .. MetricNames.Each("offers/", "sent accepted declined rescinded"),
    ];

    private readonly Lock _gate = new();
    private readonly Dictionary<string, long> _counts = [];
    private (string Role, bool IsSuppressed)[] _roles = [];
    private FrameworkInfo? _info;
    private string? _principal;
    private bool _isSubscribed;

    /// <summary>Adds the counters that are 0, which silos leave out of what they push every second.</summary>
    public static void AddZeros(IEnumerable<string> keys, IDictionary<string, double> shown)
    {
        foreach (var key in keys)
        {
            if (!key.StartsWith(Prefix, StringComparison.Ordinal) || key.Split('/') is not [_, _, _, _, Subscribed]) continue;
            foreach (var name in Names) shown.TryAdd(key[..^Subscribed.Length] + name, 0);
        }
    }

    /// <summary>A framework without <paramref name="info"/> has no keys.</summary>
    public void Show(FrameworkInfo? info, string? principal, bool isSubscribed)
    {
        lock (_gate) (_info, _principal, _isSubscribed) = (info, principal ?? info?.Principal, isSubscribed);
    }

    public void ShowRoles(IEnumerable<string> roles, Func<string, bool> isSuppressed)
    {
        lock (_gate) _roles = [.. roles.Select(role => (role, isSuppressed(role)))];
    }

    public void CountSubscription()
    {
        lock (_gate)
        {
            AddOne(Calls, "calls/subscribe");
            AddOne(Events, "events/subscribed");
        }
    }

    public void Count(SchedulerCall call)
    {
        lock (_gate)
        {
            AddOne(Calls, KeyOf(call));
            if (call is not SchedulerCall.Accept accept) return;
            Add(IsDecline(accept) ? "offers/declined" : "offers/accepted", accept.OfferIds.Length);
            foreach (var placed in accept.Operations) AddOne("operations", OperationKeys.GetValueOrDefault(placed.Operation.Type));
            foreach (var task in accept.Tasks)
            {
                if (task.Group is null) AddOne("operations", "operations/launch");
                if (task.Group == task.TaskId) AddOne("operations", "operations/launch_group");
            }
        }
    }

    public void Count(FrameworkEffects effects)
    {
        lock (_gate)
        {
            foreach (var happening in effects.Events)
            {
                AddOne(Events, KeyOf(happening));
                if (happening is SchedulerEvent.OffersMade made) Add("offers/sent", made.Offers.Length);
                if (happening is SchedulerEvent.OfferRescinded) Add("offers/rescinded", 1);
            }

            foreach (var end in effects.Ends) Add(StateKeys[(ToldState)(_info is null ? end : end.AsListed(_info)).State], 1);
            foreach (var task in effects.Forgotten) AddActive(task.State, -1);
            foreach (var (from, task) in effects.Moves)
            {
                AddActive(from, -1);
                AddActive(task.State, 1);
            }
        }
    }

    /// <summary>Adds this framework's keys, and its calls to the keys of its principal.</summary>
    public void AddTo(Dictionary<string, double> values, FrameworkId id, bool perFramework)
    {
        lock (_gate)
        {
            if (_info is null) return;
            foreach (var name in _principal is null ? [] : (string[])["messages_received", "messages_processed"])
            {
                var key = $"{PrincipalPrefix}{_principal}/{name}";
                values[key] = values.GetValueOrDefault(key) + _counts.GetValueOrDefault(Calls);
            }

            if (!perFramework) return;
            var prefix = $"{Prefix}{Uri.EscapeDataString(_info.Name)}/{id}/";
            values[prefix + Subscribed] = _isSubscribed ? 1 : 0;
            foreach (var (name, count) in _counts) values[prefix + name] = count;
            foreach (var (role, isSuppressed) in _roles) values[$"{prefix}roles/{role}/suppressed"] = isSuppressed ? 1 : 0;
        }
    }

    private static bool IsActive(ToldState state) => state is ToldState.Staging or ToldState.Starting or ToldState.Running
        or ToldState.Killing or ToldState.Unreachable or ToldState.Unknown;

    private static bool IsDecline(SchedulerCall.Accept accept) => accept.Tasks.IsEmpty && accept.Operations.IsEmpty;

    private static string? KeyOf(SchedulerCall call) => call switch
    {
        SchedulerCall.Acknowledge => "calls/acknowledge",
        SchedulerCall.Accept accept => IsDecline(accept) ? "calls/decline" : "calls/accept",
        SchedulerCall.AcknowledgeOperation => "calls/acknowledge_operation_status",
        SchedulerCall.Revive => "calls/revive",
        SchedulerCall.Suppress => "calls/suppress",
        SchedulerCall.Kill => "calls/kill",
        SchedulerCall.ShutdownExecutor => "calls/shutdown",
        SchedulerCall.Reconcile => "calls/reconcile",
        SchedulerCall.ReconcileOperations => "calls/reconcile_operations",
        SchedulerCall.Message => "calls/message",
        SchedulerCall.Request => "calls/request",
        _ => null,
    };

    private static string? KeyOf(SchedulerEvent happening) => happening switch
    {
        SchedulerEvent.TaskUpdated => "events/update",
        SchedulerEvent.OffersMade => "events/offers",
        SchedulerEvent.Subscribed => "events/subscribed",
        SchedulerEvent.OfferRescinded => "events/rescind",
        SchedulerEvent.InverseOffersMade => "events/inverse_offers",
        SchedulerEvent.InverseOfferRescinded => "events/rescind_inverse_offer",
        SchedulerEvent.OperationUnknown or SchedulerEvent.OperationUpdated => "events/update_operation_status",
        SchedulerEvent.MessageReceived => "events/message",
        SchedulerEvent.ExecutorLost or SchedulerEvent.SlaveLost => "events/failure",
        SchedulerEvent.Error => "events/error",
        _ => null,
    };

    private void AddActive(TaskState? state, int count)
    {
        if (state is { } known && IsActive((ToldState)known)) Add(StateKeys[(ToldState)known], count);
    }

    private void AddOne(string total, string? kind)
    {
        Add(total, 1);
        if (kind is not null) Add(kind, 1);
    }

    private void Add(string name, int count) => CollectionsMarshal.GetValueRefOrAddDefault(_counts, name, out _) += count;
}
