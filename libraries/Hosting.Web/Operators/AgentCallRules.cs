using MesosOrleans.Http;

namespace MesosOrleans.Operators;

/// <summary>What a call to an agent must hold, and who may make it.</summary>
internal static class AgentCallRules
{
    private static readonly CallRules<AgentCall, AgentCallType> Rules = new("agent::Call", call => call.Type, new()
    {
        [AgentCallType.GetMetrics] = ("get_metrics", call => call.GetMetrics),
        [AgentCallType.SetLoggingLevel] = ("set_logging_level", call => call.SetLoggingLevel),
        [AgentCallType.ListFiles] = ("list_files", call => call.ListFiles),
        [AgentCallType.ReadFile] = ("read_file", call => call.ReadFile),
        [AgentCallType.LaunchNestedContainer] = ("launch_nested_container", call => call.LaunchNestedContainer),
        [AgentCallType.WaitNestedContainer] = ("wait_nested_container", call => call.WaitNestedContainer),
        [AgentCallType.KillNestedContainer] = ("kill_nested_container", call => call.KillNestedContainer),
        [AgentCallType.RemoveNestedContainer] = ("remove_nested_container", call => call.RemoveNestedContainer),
        [AgentCallType.LaunchNestedContainerSession] = ("launch_nested_container_session", call => call.LaunchNestedContainerSession),
        [AgentCallType.AttachContainerInput] = ("attach_container_input", call => call.AttachContainerInput),
        [AgentCallType.AttachContainerOutput] = ("attach_container_output", call => call.AttachContainerOutput),
        [AgentCallType.LaunchContainer] = ("launch_container", call => call.LaunchContainer),
        [AgentCallType.WaitContainer] = ("wait_container", call => call.WaitContainer),
        [AgentCallType.KillContainer] = ("kill_container", call => call.KillContainer),
        [AgentCallType.RemoveContainer] = ("remove_container", call => call.RemoveContainer),
        [AgentCallType.AddResourceProviderConfig] = ("add_resource_provider_config", call => call.AddResourceProviderConfig),
        [AgentCallType.UpdateResourceProviderConfig] = ("update_resource_provider_config", call => call.UpdateResourceProviderConfig),
        [AgentCallType.RemoveResourceProviderConfig] = ("remove_resource_provider_config", call => call.RemoveResourceProviderConfig),
        [AgentCallType.MarkResourceProviderGone] = ("mark_resource_provider_gone", call => call.MarkResourceProviderGone),
    });

    /// <inheritdoc cref="CallRules{TCall, TType}.Objection"/>
    public static string? Objection(AgentCall call) => Rules.Objection(call);

    /// <summary>As of the endpoint that does the same. What ends somebody's tasks wants a principal always.</summary>
    public static HttpAccess AccessTo(AgentCallType type) => type switch
    {
        AgentCallType.SetLoggingLevel or AgentCallType.PruneImages => HttpAccess.Change,
        AgentCallType.KillContainer or AgentCallType.KillNestedContainer => HttpAccess.Known,
        _ => HttpAccess.Read,
    };
}
