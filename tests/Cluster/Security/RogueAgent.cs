using MesosOrleans.Frameworks;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;

namespace MesosOrleans.Tests.Cluster;

/// <summary>What the masters reach of an agent that a test plays: it takes all and does nothing.</summary>
internal sealed class RogueAgent(Action<AgentCommand> told) : IAgentObserver
{
    /// <summary>It takes nothing, and answers pings still.</summary>
    public bool IsDeaf { get; set; }

    public Task<Receipt> Deliver(Epoch epoch, Batch<AgentCommand> commands)
    {
        if (IsDeaf)
        {
            return Task.FromResult(Receipt.Busy);
        }

        foreach (var command in commands.Items)
        {
            told(command);
        }

        return Task.FromResult(Receipt.Taken);
    }

    public Task<Receipt> Ping(Epoch epoch) => Task.FromResult(Receipt.Taken);
}

/// <summary>The same of a scheduler.</summary>
internal sealed class RogueScheduler(Action<SchedulerEvent> told) : ISchedulerObserver
{
    /// <summary>It takes nothing, and answers pings still.</summary>
    public bool IsDeaf { get; set; }

    public Task<Receipt> Deliver(Epoch epoch, Batch<SchedulerEvent> events)
    {
        if (IsDeaf)
        {
            return Task.FromResult(Receipt.Busy);
        }

        foreach (var happening in events.Items)
        {
            told(happening);
        }

        return Task.FromResult(Receipt.Taken);
    }

    public Task<Receipt> Ping(Epoch epoch) => Task.FromResult(Receipt.Taken);
}
