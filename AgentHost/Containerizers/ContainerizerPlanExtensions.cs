namespace MesosOrleans.AgentHost.Containerizers;

internal static class ContainerizerPlanExtensions
{
    /// <summary>Whether the external containerizer runs the container, whatever becomes of its volumes.</summary>
    public static bool HasImage(this ContainerizerPlan plan, ContainerSpec spec) =>
        plan.Choose(spec.CommandContainer, spec.Container is { } given ? given with { Volumes = [] } : null, out _)
        == ContainerizerPlan.External;
}
