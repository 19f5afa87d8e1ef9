using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Containerizers;

/// <summary>
/// Something of the machine that a container holds whichever containerizer runs it, such as a network or a GPU. A nested container
/// (<see cref="ContainerSpec.Parent"/>) shares what its parent holds.
/// </summary>
internal interface IContainerAttachment
{
    /// <summary>Every launch asks, so this must be cheap.</summary>
    bool Concerns(ContainerSpec spec);

    /// <summary>Runs before the sandbox exists, and may wait. Returns the spec with what the containerizer must set up.</summary>
    /// <exception cref="ContainerizerException">The message is for the task's owner.</exception>
    Task<ContainerSpec> Attach(ContainerSpec spec, CancellationToken cancel);

    /// <summary>
    /// Runs for every container, after it and its nested containers have ended or failed to start, and before its end is reported.
    /// It never fails.
    /// </summary>
    Task Detach(ContainerId container);

    /// <summary>Runs at the agent's start, after all other containers were destroyed. It releases what they held.</summary>
    Task Recover(IReadOnlySet<ContainerId> known, CancellationToken cancel);
}
