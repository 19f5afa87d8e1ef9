namespace MesosOrleans.Allocation;

/// <summary>Why an agent is offered only to frameworks that declare a capability.</summary>
[Flags]
internal enum AgentRestrictions
{
    None = 0,

    /// <summary>The agent assigns GPUs, and needs GPU_RESOURCES.</summary>
    Gpus = 1,

    /// <summary>The agent is in another region than the masters, and needs REGION_AWARE.</summary>
    Remote = 2,

    /// <summary>The agent is drained, and offers only to the service scheduler, which takes volumes away from it.</summary>
    Drained = 4,
}
