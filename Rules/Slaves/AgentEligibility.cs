using MesosOrleans.Allocation;
using MesosOrleans.Protocol;

namespace MesosOrleans.Slaves;

/// <summary>
/// Decides which frameworks an agent may be offered to (Mesos 1.11, <c>isCapableOfReceivingAgent</c> in
/// <c>src/master/allocator/mesos/hierarchical.cpp</c>). The masters mark an agent at each registration, so the marks follow their flags.
/// <para>Deviations: an agent that only counts <c>gpus</c> is not restricted. The rules about domains keep out only new agents, because
/// a silo's flags must not end running tasks.</para>
/// </summary>
internal static class AgentEligibility
{
    /// <summary>Why a new agent is refused, or null. Mesos's own agents have always been admitted whatever their domain.</summary>
    public static string? Validate(SlaveInfo info, MasterSettings settings) => info.Domain switch
    {
        null when settings.RequiresAgentDomain => "The agent has no domain, and the silos have --require_agent_domain: give it --domain",
        not null when settings.Domain is null && info.LibprocessAddress is null =>
            $"The agent has the domain {info.Domain}, and the silos have none: give them --domain, so that they know which region is local",
        _ => null,
    };

    public static SlaveInfo Mark(SlaveInfo info, MasterSettings settings)
    {
        var needsGpus = info.AssignsGpus && settings.FiltersGpuResources;
        var isRemote = info.Domain?.FaultDomain is { } own && settings.Domain?.FaultDomain is { } home && own.Region != home.Region;
        return (info.NeedsGpuCapability, info.IsRemote) == (needsGpus, isRemote)
            ? info
            : info with { NeedsGpuCapability = needsGpus, IsRemote = isRemote };
    }

    public static AgentRestrictions RestrictionsOf(SlaveInfo info) => Of(info.NeedsGpuCapability, info.IsRemote);

    public static AgentRestrictions AcceptedBy(FrameworkInfo info) =>
        Of(info.Has(FrameworkCapabilityType.GpuResources), info.Has(FrameworkCapabilityType.RegionAware))
        | (info.Principal == Frameworks.HostedFramework.Principal ? AgentRestrictions.Drained : AgentRestrictions.None);

    private static AgentRestrictions Of(bool gpus, bool remote) =>
        (gpus ? AgentRestrictions.Gpus : AgentRestrictions.None) | (remote ? AgentRestrictions.Remote : AgentRestrictions.None);
}
