using System.Diagnostics.Metrics;
using MesosOrleans.Machines;
using MesosOrleans.Metrics;

namespace MesosOrleans.Silo.Telemetry;

/// <summary>Gauges for drains, rolls and repair. <c>deploy/prometheus/alerts.yml</c> alerts on them.</summary>
internal sealed class MaintenanceInstruments
{
    private static readonly MachineState[] States = [.. Enum.GetValues<MachineState>().Where(state => state != MachineState.Up)];

    public MaintenanceInstruments(IMeterFactory meters, TimeProvider time)
    {
        var meter = meters.Create(MasterInstruments.MeterName);
        void Gauge(string name, string what, Func<double> read, string? unit = null) =>
            meter.CreateObservableGauge("machines." + name, read, unit, what);

        meter.CreateObservableGauge("machines.in_state", () => States.Select(Measure), null, "Machines that are not up, by state.");
        Gauge("sick", "Machines with an error from a monitor, in any state.", () => View.Machines.Count(machine => machine.IsSick()));
        Gauge("out", "Machines that count against the disruption budget.", () => View.MachinesOut);
        Gauge("out_limit", "The most machines that may be out at once.", () => View.MaxMachinesOut);
        Gauge("oldest_drain", "The longest time that a machine has been waiting or draining.", () => OldestDrain(time.GetUtcNow()), "s");
        Gauge("repair_stopped", "1 while repair is paused, or too many machines are sick.", () => View.RepairStopped is null ? 0 : 1);
        Gauge("roll_failed", "1 while a roll is stopped at a failure.", () => View.Rolls is [.., { State: RollState.Failed }] ? 1 : 0);
        Gauge("roll_remaining", "Machines that the current roll has not finished.",
            () => View.Rolls is [.., { EndedAt: null } roll] ? roll.Pending.Length + roll.Active.Length : 0);
    }

    public MachinesView View { get; set; } = new();

    private Measurement<long> Measure(MachineState state) =>
        new(View.Machines.Count(machine => machine.State == state), new KeyValuePair<string, object?>("state", state.Word()));

    private double OldestDrain(DateTimeOffset now) => View.Machines
        .Where(machine => machine.State is MachineState.Waiting or MachineState.Draining)
        .Max(machine => now - machine.Since)?.TotalSeconds ?? 0;
}
