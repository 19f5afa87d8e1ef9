using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>Adds the GPUs that the agent has assigned to a plan.</summary>
internal static class DeviceRules
{
    /// <param name="plan">Its own variables count over those of the edits.</param>
    /// <param name="edits">Null unless the agent assigns GPUs.</param>
    public static ContainerPlan Apply(ContainerPlan plan, DeviceEdits? edits)
    {
        if (edits is null) return plan;
        var variables = plan.Environment.Clear()
            .SetItems(edits.Variables.Select(text => text.Split('=', 2)).Select(pair => KeyValuePair.Create(pair[0], pair[1])))
            .SetItems(plan.Environment);

        // CUDA's images set this to "all", and an engine with NVIDIA's runtime would then add every GPU.
        return plan with { Devices = edits, Environment = variables.SetItem("NVIDIA_VISIBLE_DEVICES", "void") };
    }
}
