using System.Collections.Immutable;
using System.Text.Json;
using MesosOrleans.Flags;
using MesosOrleans.Maintenance;
using MesosOrleans.MesosAgents;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Registrar;
using MesosOrleans.Silo.ReplicatedLog;
using MesosOrleans.Slaves;
using MesosOrleans.Terminal;
using MesosOrleans.Wire;

namespace MesosOrleans.Silo.Migration;

/// <summary>Translates a Mesos master's <c>/registrar(1)/registry</c> and <c>/master/state</c> into a registry and a report.</summary>
internal sealed class MigrationPlan
{
    private static readonly TimeSpan MinGrace = TimeSpan.FromHours(1), MaxGrace = TimeSpan.FromDays(30);

    private static readonly string[] KnownParts =
    [
        "master", "slaves", "unreachable", "gone", "machines", "schedules", "quotas", "quota_configs", "weights", "minimum_capabilities",
    ];

    private readonly RegistryDraft _draft = new(Registry.Empty);
    private readonly List<string> _kept = [], _lost = [], _blockers = [];

    private MigrationPlan(JsonElement registry, JsonElement state, DateTimeOffset now)
    {
        var (pid, leader) = (Text(state, "pid"), Text(state, "leader"));
        if (pid is null || pid != leader || !All(registry, "master").Any() || All(state, "product").Any())
        {
            throw new FormatException(pid == leader ? "it has no registry of Mesos"
                : $"this master is not the leader; {(leader is null ? "wait for the election" : $"use {leader}")}");
        }

        AddAgents(registry, state);
        AddFrameworks(state, All(registry, "slaves.slaves").Any() ? null : now, now);
        AddRoles(registry);
        AddSchedule(registry);
        _lost.Add("Completed tasks and frameworks, outstanding offers and offer filters");
        _lost.AddRange(registry.EnumerateObject().Select(part => part.Name).Except(KnownParts).Select(name => $"The registry's '{name}'"));
        var flags = new MigratedFlags(
            All(state, "flags").SelectMany(all => all.EnumerateObject()).Select(flag => (flag.Name, flag.Value.ToString())),
            All(state, "slaves").Append(state).Min(it => MesosAgentVersion.Parse(Text(it, "version") ?? Text(state, "version")).Number)!);
        (string Title, List<string> Lines)[] sections =
            [("Carries over", _kept), ("Does not carry over", _lost), .. flags.Sections, ("Blocks the move", _blockers)];
        Report = TerminalText.EscapeLines($"Mesos {Text(state, "version")} leads at {pid}.\n" + string.Concat(
            sections.Where(it => it.Lines.Count > 0).Select(it => $"\n{it.Title}:\n  {string.Join("\n  ", it.Lines)}\n")));
    }

    public Registry Registry => _draft.ToRegistry();

    public string Report { get; }

    /// <summary>An agent could not register with the silos, so its tasks would be reported lost.</summary>
    public bool IsBlocked => _blockers.Count > 0;

    /// <exception cref="FormatException">The documents are not those of a leading Mesos master.</exception>
    public static MigrationPlan Of(string registry, string state, DateTimeOffset now)
    {
        try
        {
            return new(JsonElement.Parse(registry), JsonElement.Parse(state), now);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or MessageException)
        {
            throw new FormatException($"its registry or state cannot be read: {e.Message}", e);
        }
    }

    /// <summary>The values at a dotted path, through any arrays on the way.</summary>
    private static IEnumerable<JsonElement> All(JsonElement root, string path) => path.Split('.').Aggregate(
        (IEnumerable<JsonElement>)[root],
        (found, name) => found.SelectMany(IEnumerable<JsonElement> (it) =>
            !it.TryGetProperty(name, out var child) ? [] : child.ValueKind is JsonValueKind.Array ? [.. child.EnumerateArray()] : [child]));

    private static string? Text(JsonElement root, string path) => All(root, path).Select(it => it.GetString()).FirstOrDefault();

    private static string Required(JsonElement root, string path) =>
        Text(root, path) is { Length: > 0 } text ? text : throw new MessageException($"an entry has no '{path}'");

    private static ImmutableArray<T> Read<T>(JsonElement root, string path, MessageCodec<T> codec) =>
        [.. All(root, path).Select(it => codec.FromJson(it, Dialect.V0))];

    private static void Count<T>(List<string> section, string what, IEnumerable<T> items) =>
        section.AddRange(items.Count() is > 0 and var count ? [$"{what}: {count}"] : []);

    private void AddAgents(JsonElement registry, JsonElement state)
    {
        foreach (var agent in All(registry, "slaves.slaves"))
        {
            var (id, info) = (Required(agent, "info.id.value"), Read(agent, "info", SlaveInfoCodec.Instance).Single());
            _blockers.AddRange(SlaveValidation.Judge(info) is { } problem ? [$"Agent {id} on {info.Hostname}: {problem}"] : []);
            _draft.Add(new(info, Guid.Empty));
            if (All(agent, "deactivated").Any(it => it.GetBoolean()) || All(agent, "drain_info").Any())
            {
                Put(RecordKinds.Deactivated, true, id);
            }
        }

        foreach (var gone in All(registry, "gone.slaves"))
        {
            _draft.Remove(new(Required(gone, "id.value")));
        }

        _blockers.AddRange(
            from agent in All(state, "slaves")
            where All(agent, "used_resources_full.revocable").Concat(All(agent, "used_resources_full.provider_id")).Any()
                || All(agent, "used_resources").SelectMany(used => used.EnumerateObject())
                    .Any(it => it.Name.EndsWith("_revocable", StringComparison.Ordinal))
            select $"Tasks on {Text(agent, "hostname")} use revocable resources or a resource provider: end them first");
        _kept.Add($"Agents, with their IDs, reservations and volumes: {Registry.Slaves.Count}");
        Count(_kept, "Deactivated agents", _draft.Records.OfKind(RecordKinds.Deactivated.Name));
        Count(_kept, "Agents that are gone and stay refused", All(registry, "gone.slaves"));
        Count(_lost, "Drains (their agents stay deactivated; run 'mesos drain')", All(registry, "slaves.slaves.drain_info"));
        Count(_lost, "Unreachable agents (they can return without --registry_strict)", All(registry, "unreachable.slaves"));
        Count(_lost, "Fault domains of agents", All(registry, "slaves.slaves.info.domain"));
    }

    private void AddFrameworks(JsonElement state, DateTimeOffset? beganAt, DateTimeOffset now)
    {
        var longest = All(state, "frameworks.failover_timeout").Select(it => it.GetDouble()).Append(MinGrace.TotalSeconds).Max();
        var grace = TimeSpan.FromSeconds(Math.Min(longest, MaxGrace.TotalSeconds));
        var takeover = new Takeover(grace, []) { BeganAt = beganAt, Principals = [] };
        foreach (var framework in All(state, "frameworks"))
        {
            var id = new FrameworkId(Required(framework, "id"));
            takeover.Roles[id] = Text(framework, "roles") ?? Text(framework, "role") ?? "*";
            takeover.Principals[id] = Text(framework, "principal") is [_, ..] principal ? principal : null;
        }

        foreach (var ended in All(state, "completed_frameworks").Select(framework => Required(framework, "id")))
        {
            if (!takeover.Roles.ContainsKey(new(ended))) Put(RecordKinds.EndedFramework, now, ended);
        }

        if (Cpus("slaves") > Cpus("frameworks") + 0.001)
        {
            _lost.Add("The owners and timeouts of frameworks that this login cannot see; give --credential of a principal that sees all");
        }

        Put(RecordKinds.Takeover, takeover);
        Put(RecordKinds.RestoreGrace, true);
        Count(_kept, $"Frameworks, if their schedulers return within {DurationText.Format(takeover.Grace)}", takeover.Roles);
        Count(_kept, "Tasks", All(state, "frameworks.tasks"));

        double Cpus(string holders) => All(state, $"{holders}.used_resources.cpus").Sum(it => it.GetDouble());
    }

    private void AddRoles(JsonElement registry)
    {
        foreach (var info in All(registry, "weights.info"))
        {
            var (role, weight) = (Required(info, "role"), All(info, "weight").Single().GetDouble());
            Put(RecordKinds.Weight, weight > 0 && double.IsFinite(weight) ? weight : throw new MessageException("invalid weight"), role);
        }

        // Without this mark the allocator would replace weights and deactivations with those of its empty grain storage.
        Put(RecordKinds.OrdersImport, 0);
        var configs = new UpdateQuotaCall { QuotaConfigs = Read(registry, "quota_configs", QuotaConfigCodec.Instance) };
        var updates = Read(registry, "quotas.info", QuotaRequestCodec.Instance).Select(QuotaRequests.Read)
            .Append(QuotaRequests.Read(new MasterCall { Type = MasterCallType.UpdateQuota, UpdateQuota = configs }));
        foreach (var (role, quota) in updates.SelectMany(update => update.Quotas).Where(pair => !pair.Value.IsNone))
        {
            Put(RecordKinds.Quota, quota, role);
        }

        Count(_kept, "Weights", _draft.Records.OfKind(RecordKinds.Weight.Name));
        Count(_kept, "Quotas", _draft.Records.OfKind(RecordKinds.Quota.Name));
    }

    private void AddSchedule(JsonElement registry)
    {
        var schedule = new MaintenanceSchedule { Windows = Read(registry, "schedules.windows", MaintenanceWindowCodec.Instance) };
        var down = All(registry, "machines.machines.info").Where(info => Text(info, "mode") == "DOWN")
            .SelectMany(info => Read(info, "id", MachineIdCodec.Instance)).Select(id => id.Key).ToHashSet();
        switch (ScheduleRules.Replace(new Dictionary<string, ScheduledMachine>(), schedule))
        {
            case ScheduleChange.Refused refused:
                _blockers.Add($"The maintenance schedule is invalid: {refused.Message}");
                break;
            case ScheduleChange.Accepted { Machines: { Count: > 0 } machines }:
                foreach (var (key, machine) in machines)
                {
                    Put(RecordKinds.ScheduledMachine, machine with { IsDown = down.Contains(key) }, key);
                }

                Put(RecordKinds.ScheduleRevision, 1);
                Count(_kept, "Machines in the maintenance schedule", machines);
                break;
        }
    }

    private void Put<T>(RecordKind<T> kind, T value, string key = "") =>
        _draft.Write([.. OfflineRegistry.Records.Put(_draft.Records, kind, value, key)]);
}
