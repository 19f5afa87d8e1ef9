using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Tasks;

namespace MesosOrleans.Silo.Problems;

/// <summary>Adds the agent's name, who has drained it, and the checks that the service scheduler runs.</summary>
internal sealed class TimelineSource(IGrainFactory grains) : ITimelineSource
{
    public async Task<IEnumerable<TaskEvent>> Complete(TaskSummary task, IReadOnlyList<TaskEvent> events)
    {
        var host = (await grains.Registrar().Find(task.SlaveId))?.Hostname ?? task.SlaveId.Value;
        var machines = events.Any(IsForDrain) ? (await grains.Machines().Read(brief: false)).Machines : [];
        var history = machines.Where(machine => machine.Agents.Contains(task.SlaveId.Value)).SelectMany(machine => machine.History);
        var view = TaskNames.Parse(task.TaskId.Value) is (var work, _, false) ? await grains.Services().Read("/" + work) : null;
        var checks = (view?.FrameworkId == task.FrameworkId.Value ? view.Services : [])
            .SelectMany(service => service.Tasks.Concat(service.Stopping).Append(service.LastUnhealthy))
            .FirstOrDefault(copy => copy?.Id == task.TaskId.Value)?.CheckEvents ?? [];
        return events.Select(Explain).Concat(checks).OrderBy(one => one.At);

        TaskEvent Explain(TaskEvent one) => one.Kind == "placed" ? new(one.At, one.Kind, $"on {host}")
            : IsForDrain(one)
                && history.Where(step => step.State == MachineState.Draining && step.At <= one.At).MaxBy(step => step.At) is { } drain
                ? new(one.At, one.Kind, $"{one.Message} by {drain.By}")
            : one;
    }

    private static bool IsForDrain(TaskEvent one) => one.Message.EndsWith(TaskEvent.ForDrain, StringComparison.Ordinal);
}
