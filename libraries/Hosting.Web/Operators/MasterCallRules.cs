using MesosOrleans.Http;

namespace MesosOrleans.Operators;

/// <summary>What a call to the masters must hold, and who may make it.</summary>
internal static class MasterCallRules
{
    private static readonly CallRules<MasterCall, MasterCallType> Rules = new("master::Call", call => call.Type, new()
    {
        [MasterCallType.GetMetrics] = ("get_metrics", call => call.GetMetrics),
        [MasterCallType.SetLoggingLevel] = ("set_logging_level", call => call.SetLoggingLevel),
        [MasterCallType.ListFiles] = ("list_files", call => call.ListFiles),
        [MasterCallType.ReadFile] = ("read_file", call => call.ReadFile),
        [MasterCallType.UpdateWeights] = ("update_weights", call => call.UpdateWeights),
        [MasterCallType.ReserveResources] = ("reserve_resources", call => call.ReserveResources),
        [MasterCallType.UnreserveResources] = ("unreserve_resources", call => call.UnreserveResources),
        [MasterCallType.CreateVolumes] = ("create_volumes", call => call.CreateVolumes),
        [MasterCallType.DestroyVolumes] = ("destroy_volumes", call => call.DestroyVolumes),
        [MasterCallType.GrowVolume] = ("grow_volume", call => call.GrowVolume),
        [MasterCallType.ShrinkVolume] = ("shrink_volume", call => call.ShrinkVolume),
        [MasterCallType.UpdateMaintenanceSchedule] = ("update_maintenance_schedule", call => call.UpdateMaintenanceSchedule),
        [MasterCallType.StartMaintenance] = ("start_maintenance", call => call.StartMaintenance),
        [MasterCallType.StopMaintenance] = ("stop_maintenance", call => call.StopMaintenance),
        [MasterCallType.DrainAgent] = ("drain_agent", call => call.DrainAgent),
        [MasterCallType.DeactivateAgent] = ("deactivate_agent", call => call.DeactivateAgent),
        [MasterCallType.ReactivateAgent] = ("reactivate_agent", call => call.ReactivateAgent),
        [MasterCallType.UpdateQuota] = ("update_quota", call => call.UpdateQuota),
        [MasterCallType.SetQuota] = ("set_quota", call => call.SetQuota),
        [MasterCallType.RemoveQuota] = ("remove_quota", call => call.RemoveQuota),
        [MasterCallType.Teardown] = ("teardown", call => call.Teardown),
        [MasterCallType.MarkAgentGone] = ("mark_agent_gone", call => call.MarkAgentGone),
    });

    /// <inheritdoc cref="CallRules{TCall, TType}.Objection"/>
    public static string? Objection(MasterCall call) => Rules.Objection(call);

    public static bool IsOperation(MasterCallType? type) => type is MasterCallType.ReserveResources or MasterCallType.UnreserveResources
        or MasterCallType.CreateVolumes or MasterCallType.DestroyVolumes or MasterCallType.GrowVolume or MasterCallType.ShrinkVolume;

    /// <summary>As of the endpoint that does the same: <c>/logging/toggle</c>, <c>/master/shutdown</c>. What changes the cluster wants a principal always.</summary>
    public static HttpAccess AccessTo(MasterCallType type) => type switch
    {
        _ when IsOperation(type) => HttpAccess.Known,
        MasterCallType.SetLoggingLevel => HttpAccess.Change,
        MasterCallType.UpdateMaintenanceSchedule or MasterCallType.StartMaintenance or MasterCallType.StopMaintenance => HttpAccess.Known,
        MasterCallType.Teardown or MasterCallType.MarkAgentGone or MasterCallType.UpdateWeights or MasterCallType.DrainAgent or MasterCallType.DeactivateAgent or MasterCallType.ReactivateAgent => HttpAccess.Known,
        MasterCallType.UpdateQuota or MasterCallType.SetQuota or MasterCallType.RemoveQuota => HttpAccess.Known,
        _ => HttpAccess.Read,
    };
}
