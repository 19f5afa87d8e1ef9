namespace MesosOrleans.Machines;

/// <summary>The words with which the CLI and the web UI say what is unusual about an agent.</summary>
internal static class AgentConditions
{
    /// <summary>The agent's check that warns of dead mounts of external volumes, and names them.</summary>
    public const string MountsMonitor = "external volumes";

    public static string Word(this MachineState state) => state.ToString().ToLowerInvariant();

    /// <summary>A machine stays sick while it is drained or repaired, though its state then says something else.</summary>
    public static bool IsSick(this MachineView machine) =>
        machine.State == MachineState.Sick || machine.Observations.Any(seen => seen.Level == ObservationLevel.Error);

    /// <summary>Returns no word for a healthy agent that is in service.</summary>
    /// <param name="agent">The agent's ID.</param>
    /// <param name="isDeactivated">By DEACTIVATE_AGENT or DRAIN_AGENT.</param>
    /// <param name="isDrained">Whether its DRAIN_AGENT is done; null if it has none.</param>
    /// <param name="machine">Null if its machine is up.</param>
    public static IEnumerable<string> Of(string agent, bool isDeactivated, bool? isDrained, MachineView? machine)
    {
        if (isDrained is { } isDone)
        {
            yield return isDone ? "drained" : "draining";
        }
        else if (machine is not null && machine.CordonedAgents.Contains(agent))
        {
            yield return machine.State.Word();
        }
        else if (isDeactivated)
        {
            yield return "deactivated";
        }

        if (machine?.IsSick() == true)
        {
            yield return "sick";
        }
    }
}
