using MesosOrleans.Allocation;
using MesosOrleans.Protocol;

namespace MesosOrleans.Slaves;

/// <summary>How a slave is emptied when an operator wants it (Mesos 1.9 <c>src/master/master.cpp</c>, checkAndTransitionDrainingAgent).</summary>
public sealed partial class SlaveMachine
{
    private SlaveDrain? _drain;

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

    /// <summary>Also after each registration: the agent may not have heard it.</summary>
    private void EndTasks(SlaveEffects effects)
    {
        if (_drain is not { IsDone: false })
        {
            return;
        }

        foreach (var task in _tasks.All())
        {
            if (!task.State.IsTerminal())
            {
                effects.Commands.Add(new AgentCommand.Kill(task.FrameworkId, task.TaskId) { Drain = _drain });
            }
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
