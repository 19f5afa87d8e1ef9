using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Slaves;

namespace MesosOrleans.Partitions;

/// <summary>
/// The session of an agent whose slave is still unreachable in the registry. It kills the tasks that were reported lost, hides their
/// updates, and holds back everything else. The outage ends only after that, so a crash half-way repeats the kills (invariant 3).
/// </summary>
internal sealed class ReturningAgent
{
    /// <summary>A lost task may have a replacement already, and the whole agent waits for its end.</summary>
    private static readonly KillPolicy LongestGrace = new() { GracePeriod = TimeSpan.FromSeconds(5) };

    private readonly ImmutableArray<FrameworkId> _spared;
    private readonly HashSet<(FrameworkId, TaskId)> _dying = [];

    public ReturningAgent(AgentRegistration registration, SlaveRetention outage, SlaveEffects effects)
    {
        _spared = outage.Frameworks;
        Registration = registration with
        {
            IsFirst = false,
            Tasks = registration.Tasks.RemoveAll(task => IsLost(task.FrameworkId)),
            Pending = registration.Pending.RemoveAll(update => IsLost(update.FrameworkId)),
        };
        foreach (var task in registration.Tasks.Where(task => IsLost(task.FrameworkId) && !task.State.IsTerminal()))
        {
            _dying.Add((task.FrameworkId, task.TaskId));
            var policy = task.KillPolicy?.GracePeriod > LongestGrace.GracePeriod ? LongestGrace : null;
            effects.Commands.Add(new AgentCommand.Kill(task.FrameworkId, task.TaskId, policy));
        }

        // An executor may ignore a kill, but the agent enforces a shutdown.
        foreach (var executor in registration.Executors.Where(executor => IsLost(executor.FrameworkId!.Value)))
        {
            effects.Commands.Add(new AgentCommand.ShutdownExecutor(executor.FrameworkId!.Value, executor.ExecutorId));
        }

        foreach (var update in registration.Pending.Where(update => IsLost(update.FrameworkId)))
        {
            Discard(update, effects);
        }
    }

    /// <summary>The agent's registration without the lost tasks.</summary>
    public AgentRegistration Registration { get; }

    /// <summary>What the agent has reported since, except about lost tasks.</summary>
    public List<AgentFact> HeldFacts { get; } = [];

    /// <summary>The agent has confirmed the session, so the registration is not an old one that was delayed.</summary>
    public bool IsHeard { get; set; }

    public bool IsClean => IsHeard && _dying.Count == 0;

    public void Report(ReadOnlySpan<AgentFact> facts, SlaveEffects effects)
    {
        foreach (var fact in facts)
        {
            if (fact is AgentFact.Updated { Update: var update } && IsLost(update.FrameworkId))
            {
                Discard(update, effects);
            }
            else if (fact is not AgentFact.Message)
            {
                HeldFacts.Add(fact);
            }
        }
    }

    private bool IsLost(FrameworkId framework) => !_spared.Contains(framework);

    private void Discard(StatusUpdate update, SlaveEffects effects)
    {
        effects.Commands.Add(new AgentCommand.Acknowledge(update.FrameworkId, update.Status.TaskId, update.Uuid));
        if (update.Status.State.IsTerminal())
        {
            _dying.Remove((update.FrameworkId, update.Status.TaskId));
        }
    }
}
