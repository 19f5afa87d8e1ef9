namespace MesosOrleans.Machines;

/// <summary>
/// Stops the work that a backup shows as under way. It may have finished since, so going on would repeat actions and kill the tasks of
/// machines that are back in service.
/// </summary>
internal static class RestoredMachines
{
    private const string Why = "the cluster was restored from a backup";

    public static MachineRecord Stop(MachineRecord machine) => machine with
    {
        Observations = [],
        Outage = machine.Outage is { State: not MachineState.Failed } outage
            ? outage with { State = MachineState.Failed, Deadline = null, Detail = $"{Why}: check the machine, then drain or undrain it" }
            : machine.Outage,
    };

    public static Roll Stop(Roll roll) => roll.State == RollState.Running ? roll with { State = RollState.Paused, Detail = Why } : roll;
}
