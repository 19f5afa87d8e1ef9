using System.Collections.Immutable;

namespace MesosOrleans.Waiting;

/// <summary>Why work does not run yet, or why an agent takes none. This is the answer of <c>/explain</c>.</summary>
/// <param name="Waiting">False if there is nothing to launch, or if the agent takes work.</param>
/// <param name="Summary">The whole explanation in one line.</param>
/// <param name="Agents">The number of agents that were checked.</param>
/// <param name="Fitting">The number of agents that nothing rules out.</param>
/// <param name="Causes">Those that rule out the most agents come first.</param>
internal sealed record WaitExplanation(bool Waiting, string Summary, int Agents, int Fitting, ImmutableArray<WaitCause> Causes)
{
    public static WaitExplanation WithoutAgents(bool waiting, string summary) => new(waiting, summary, 0, 0, []);
}

/// <summary>A cause, the resource, constraint, role or framework that it is about, and the number of agents that it rules out.</summary>
internal sealed record WaitCause(string Cause, string Subject, int Agents, string Text);
