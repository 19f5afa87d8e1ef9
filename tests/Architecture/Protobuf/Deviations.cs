namespace MesosOrleans.Tests.Architecture.Protobuf;

/// <summary>Where our records differ from Mesos's schema on purpose.</summary>
internal static class Deviations
{
    /// <summary>Optional fields that our readers require. Google's libraries always write both halves of a map entry.</summary>
    public static readonly HashSet<string> Required =
    [
        "TaskInfo.LimitsEntry.key", "TaskInfo.LimitsEntry.value", "Task.LimitsEntry.key", "Task.LimitsEntry.value",
        "quota.QuotaConfig.GuaranteesEntry.key", "quota.QuotaConfig.GuaranteesEntry.value",
        "quota.QuotaConfig.LimitsEntry.key", "quota.QuotaConfig.LimitsEntry.value",
        "agent.Call.LaunchContainer.LimitsEntry.key", "agent.Call.LaunchContainer.LimitsEntry.value",
        "scheduler.OfferConstraints.RoleConstraintsEntry.key", "scheduler.OfferConstraints.RoleConstraintsEntry.value",
        "Volume.Source.CSIVolume.StaticProvisioning.NodeStageSecretsEntry.key",
        "Volume.Source.CSIVolume.StaticProvisioning.NodeStageSecretsEntry.value",
        "Volume.Source.CSIVolume.StaticProvisioning.NodePublishSecretsEntry.key",
        "Volume.Source.CSIVolume.StaticProvisioning.NodePublishSecretsEntry.value",
        "Volume.Source.CSIVolume.StaticProvisioning.VolumeContextEntry.key",
        "Volume.Source.CSIVolume.StaticProvisioning.VolumeContextEntry.value",
    ];

    /// <summary>Properties that a message does not have, because its record also serves a larger message.</summary>
    public static readonly HashSet<string> Extensions =
    [
        "CheckInfo.Http.Scheme", "CheckInfo.Http.Statuses", "CheckInfo.Http.Protocol", "CheckInfo.Tcp.Protocol",
    ];

    /// <summary>Whether a record stands for an unsupported call or field. It keeps no field, not even a required one.</summary>
    public static bool IsPlaceholder(Type record) => record.Name is "BarePart" or "UnsupportedMessage";
}
