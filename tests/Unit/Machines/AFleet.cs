using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Machines;
using MesosOrleans.Registrar;
using MesosOrleans.Silo.Backup;
using MesosOrleans.Silo.ReplicatedLog;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Unit.Machines;

/// <summary>Machines a to f around a planner, with agents S-a to S-f. The first three are in rack r1 and the rest in r2.</summary>
internal sealed class AFleet
{
    private StoredMachines _stored = StoredMachines.Empty;

    public AFleet(MachineSettings? settings = null)
    {
        foreach (var name in "abcdef")
        {
            var rack = Attributes.Parse(name < 'd' ? "rack:r1" : "rack:r2");
            Agents[$"{name}"] = new()
            {
                Info = new() { Id = new($"S-{name}"), Hostname = $"{name}", Attributes = rack },
                Presence = AgentPresence.Connected,
                Report = new() { Incarnation = Guid.NewGuid(), BootId = "first", Actions = ["patch", "restart", "reimage"] },
            };
        }

        Settings = settings ?? new();
        FailOver();
    }

    public MachineSettings Settings { get; set; }

    public MachinePlanner Planner { get; private set; } = null!;

    public SortedDictionary<string, InspectedAgent> Agents { get; } = [];

    public AllocationOrders Orders { get; set; } = new();

    public ImmutableHashSet<string> Down { get; set; } = [];

    public ImmutableHashSet<Protocol.SlaveId> ClaimHolders { get; set; } = [];

    public ImmutableArray<ActionStatus> SiloRuns { get; set; } = [];

    public DateTimeOffset Now { get; private set; } = DateTimeOffset.UnixEpoch;

    public SortedSet<string> Killed { get; } = [];

    public List<ActionOrder> Started { get; } = [];

    public string Actions => string.Join(' ', Started.Select(order => $"{order.Machine}:{order.Action}"));

    public string Cordoned => string.Join(' ', Orders.Cordons);

    public Roll Roll => Planner.View(brief: true).Rolls[^1];

    public MachineView this[string name] => Planner.View(brief: false).Machines.Single(machine => machine.Name == name);

    /// <summary>Lets time pass, and then runs rounds until nothing more follows.</summary>
    public AFleet Pass(double minutes = 0)
    {
        Now += TimeSpan.FromMinutes(minutes);
        for (var round = 0; round < 6; round++)
        {
            var survey = new ClusterSurvey([.. Agents.Values], Orders)
            {
                Down = Down,
                ClaimHolders = ClaimHolders,
                SiloActions = ["power"],
                SiloRuns = SiloRuns,
            };
            Planner.See(survey, Now);
            var effects = Planner.Step();
            _stored = effects.Store ?? _stored;
            Orders = effects.Reactivated.Aggregate(Orders, (orders, agent) => orders.Forget(agent)).WithCordons(_stored.Cordons());
            Killed.UnionWith(effects.Evictions.SelectMany(eviction => eviction.Tasks).Select(task => task.Task.Value));
            Started.AddRange(effects.SiloActions);
            var ordered = Agents.Values.Select(agent => Planner.WatchOf(agent.Info, Orders)?.Order).OfType<ActionOrder>();
            Started.AddRange([.. ordered.Except(Started)]);
        }

        return this;
    }

    public AFleet FailOver(double minutes = 0)
    {
        Planner = new(Settings, _stored, Guid.NewGuid);
        return Pass(minutes);
    }

    public Registry Backup()
    {
        var (draft, codec) = (new RegistryDraft(Registry.Empty), OfflineRegistry.Records);
        draft.Write([.. codec.Replace(draft.Records, RecordKinds.Machine, _stored.Machines)]);
        draft.Write([.. codec.Replace(draft.Records, RecordKinds.Roll, _stored.Rolls.ToDictionary(roll => $"{roll.Id}"))]);
        return draft.ToRegistry();
    }

    public AFleet Restore(Registry backup)
    {
        var (records, codec) = (RestoreCommand.Prepare(backup).Records, OfflineRegistry.Records);
        _stored = _stored with
        {
            Machines = StoredMachines.Empty.Machines.AddRange(codec.GetAll(records, RecordKinds.Machine)),
            Rolls = [.. codec.GetAll(records, RecordKinds.Roll).Values],
        };
        return FailOver();
    }

    public AFleet Drain(params ImmutableArray<string> names) => Accept(Planner.Drain(new() { Machines = names }, "ada"));

    public AFleet Undrain(params ImmutableArray<string> names) => Accept(Planner.Undrain(new() { Machines = names }, "bob"));

    public AFleet Start(RollRequest request) => Accept(Planner.StartRoll(request, "ada"));

    public AFleet Command(MachinesCommand command) => Accept(Planner.Command(command, "ada"));

    public AFleet Accept(MachineRefusal? refusal)
    {
        Assert.Null(refusal);
        return Pass();
    }

    public AFleet Observe(ObservationLevel level, params ImmutableArray<string> names)
    {
        Assert.Empty(Planner.Observe(names, new() { Monitor = "ping", Level = level, Message = "slow" }));
        return Pass();
    }

    public AFleet Change(string name, Func<InspectedAgent, InspectedAgent> change)
    {
        Agents[name] = change(Agents[name]);
        return Pass();
    }

    public AFleet Report(string name, Func<MachineReport, MachineReport> change) =>
        Change(name, agent => agent with { Report = change(agent.Report!) });

    public AFleet Runs(string name, params ImmutableArray<InspectedTask> tasks) =>
        Change(name, agent => agent with { Tasks = tasks, TaskCount = tasks.Length });

    public AFleet EndAction(string name, ActionOutcome outcome = ActionOutcome.Succeeded) =>
        Report(name, report => report with { Run = new(Started.Last(order => order.Machine == name).Id, outcome, "ended") });
}
