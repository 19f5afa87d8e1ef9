using MesosOrleans.Allocation;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;

namespace MesosOrleans.Slaves;

/// <summary>How a slave is emptied when an operator wants it (Mesos 1.9 <c>src/master/master.cpp</c>, checkAndTransitionDrainingAgent).</summary>
public sealed partial class SlaveMachine
{
    private SlaveDrain? _drain;

    internal TaskOutcomes Outcomes => field ??= new();

    /// <summary>Stops offers and launches, or resumes them for null. The planner decides which tasks to evict.</summary>
    public void Drain(SlaveDrain? drain, SlaveEffects effects)
    {
        if (drain != _drain)
        {
            _drain = drain;
            _ledger.Touch();
            RescindAll(effects);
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

    /// <summary>Stands in for the planner, which cannot run while a silo of the first release leads.</summary>
    internal void EvictUnbudgeted(SlaveEffects effects)
    {
        if (_drain is { IsDone: false } drain) Evict(new(Id, LegacyDrains.Unbudgeted(_tasks.All()), drain), effects);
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
            EmptyFor = _tasks.IsEmpty ? _drain : null,
            HasOffers = OfferCount > 0,
            HasVolumes = !Total.Volumes.IsEmpty,
            Volumes = [.. Total.Volumes.List.Select(one => $"{one.Role}/{one.Disk!.Persistence!.Id}").Order(StringComparer.Ordinal)],
            Outcomes = Outcomes.With(tasks.Where(task => task.IsHealthy).Select(task => task.Framework)),
        };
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
