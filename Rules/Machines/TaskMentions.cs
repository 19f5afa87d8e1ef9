using System.Diagnostics.CodeAnalysis;

namespace MesosOrleans.Machines;

/// <summary>Names the task that a drain waits for, and hides it from restricted principals. A mention ends its message.</summary>
internal static class TaskMentions
{
    private const string Start = "waiting for task ";

    public static string WaitingFor(InspectedTask task) => $"{Start}{task.Id} of framework {task.Framework}";

    public static MachinesView Hide(MachinesView view) => view with
    {
        Machines =
        [
            .. view.Machines.Select(machine => machine with
            {
                Detail = Hide(machine.Detail),
                Observations = [.. machine.Observations.Select(HideVolumes)],
                History = [.. machine.History.Select(entry => entry with { Message = Hide(entry.Message) })],
            }),
        ],
        Rolls = [.. view.Rolls.Select(roll => roll with { Detail = Hide(roll.Detail) })],
    };

    /// <summary>The names of external volumes are as private as the work that mounts them.</summary>
    private static Observation HideVolumes(Observation seen) =>
        seen is { Monitor: AgentConditions.MountsMonitor, Level: ObservationLevel.Warning }
            ? seen with { Message = "a mount fails or does not answer" }
            : seen;

    [return: NotNullIfNotNull(nameof(text))]
    private static string? Hide(string? text) => text?.Split(Start, 2) is [var before, _] ? before + "waiting for a task" : text;
}
