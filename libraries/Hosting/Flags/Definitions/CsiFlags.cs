namespace MesosOrleans.Flags;

/// <summary>The flags of an agent that mounts external volumes.</summary>
internal static class CsiFlags
{
    public static readonly Flag<string?> ConfigDir = Flag.Optional("csi_plugin_config_dir", FlagKinds.Path,
        "Directory with a JSON file for each CSI plugin that mounts external volumes. The agent reads it at its start.");
}
