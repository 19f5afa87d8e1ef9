using MesosOrleans.Allocation;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;

namespace MesosOrleans.Slaves;

/// <summary>How a slave is emptied when an operator wants it (Mesos 1.9 <c>src/master/master.cpp</c>, checkAndTransitionDrainingAgent).</summary>
public sealed partial class SlaveMachine
{
    private SlaveDrain? _drain;

    internal TaskOutcomes Outcomes => field ??= new();

    /// <summary>All its tasks are to end, and nothing is offered; null: not any more. Repeating it is harmless.</summary>
    public void Drain(SlaveDrain? drain, SlaveEffects effects)
    {
        if (drain != _drain)
        {
            _drain = drain;
            _ledger.Touch();
            RescindAll(effects);
            EndTasks(effects);
        }
        else
        {
            ShowIfEmpty();
        }
    }

    /// <summary>Kills tasks for a drain. Repeating it sends nothing more until the agent registers again or a newer drain asks.</summary>
    internal void Evict(Eviction eviction, SlaveEffects effects)
    {
        foreach (var (framework, task) in eviction.Tasks)
        {
            if (_tasks.TryGet(framework, task, out var entry) && !entry.Task.State.IsTerminal()
                && !(entry.EvictedBy?.Since >= eviction.Drain.Since))
            {
                entry.EvictedBy = eviction.Drain;
                effects.Commands.Add(new AgentCommand.Kill(framework, task) { Drain = eviction.Drain });
            }
        }
    }

    /// <summary>Returns null until the agent has been heard in a session.</summary>
    internal InspectedAgent? Inspect(bool allTasks)
    {
        if (Epoch == Sessions.Epoch.None || _untold is not null)
        {
            return null;
        }

        var tasks = _tasks.Frameworks().SelectMany(framework => _tasks.Of(framework)).Where(entry => !entry.Task.State.IsTerminal())
            .Select(entry => entry.Inspect()).ToList();
        return new()
        {
            Info = Info,
            Presence = Connected ? AgentPresence.Connected : AgentPresence.Disconnected,
            TaskCount = tasks.Count,
            Tasks = [.. tasks.Where(task => allTasks || !task.Labels.IsEmpty)],
            HasOffers = OfferCount > 0,
            HasVolumes = !Total.Volumes.IsEmpty,
            Volumes = [.. Total.Volumes.List.Select(one => $"{one.Role}/{one.Disk!.Persistence!.Id}").Order(StringComparer.Ordinal)],
            Outcomes = Outcomes.With(tasks.Where(task => task.IsHealthy).Select(task => task.Framework)),
        };
    }

    /// <summary>Also after each registration: the agent may not have heard it.</summary>
    private void EndTasks(SlaveEffects effects)
    {
        if (_drain is not { IsDone: false })
        {
            return;
        }

        // The machines grain evicts the others, as their disruption budgets allow.
        foreach (var task in DisruptionLabels.Unprotected(_tasks.All()))
        {
            effects.Commands.Add(new AgentCommand.Kill(task.FrameworkId, task.TaskId) { Drain = _drain });
        }
    }

    /// <summary>The last task is over and done, which may be no change of the ledger.</summary>
    private void ShowIfEmpty()
    {
        if (_drain is { IsDone: false } && _tasks.IsEmpty)
        {
            _ledger.Touch();
        }
    }
}
