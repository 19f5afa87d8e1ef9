namespace MesosOrleans.Protocol;

/// <summary>
/// The privileges for external volumes. <c>csi:PLUGIN/VOLUME</c> allows one volume. <c>csi:PLUGIN</c> allows all volumes of a plugin,
/// and also their options, because many plugins take the place of the data from those.
/// </summary>
internal static class CsiPrivileges
{
    public const string Forms = "csi:PLUGIN, csi:PLUGIN/VOLUME";

    private const string Prefix = "csi:";

    /// <summary>Other types, such as <c>fuse</c>, can make the plugin run a program.</summary>
    private static readonly string[] PlainFileSystems = ["", "ext2", "ext3", "ext4", "xfs", "btrfs"];

    public static bool IsOne(string privilege) => privilege.StartsWith(Prefix, StringComparison.Ordinal);

    public static MountKind KindOf(CsiVolume volume)
    {
        var mount = volume.StaticProvisioning?.VolumeCapability.Mount ?? new();
        var hasContext = volume.StaticProvisioning is { VolumeContext.IsEmpty: false };
        var hasOptions = hasContext || !mount.MountFlags.IsEmpty || !PlainFileSystems.Contains(mount.FsType ?? "");
        return hasOptions ? MountKind.ExternalWithOptions : MountKind.External;
    }

    public static PrivilegeNeed NeededBy(MountRequest mount) => mount.Kind == MountKind.External
        ? new(Prefix + mount.Source, $"the external volume '{mount.Source}'")
        : new(OfPlugin(Prefix + mount.Source), $"the external volume '{mount.Source}' with a context, mount flags or its file system");

    /// <summary>The privilege for the whole plugin, which includes the given one.</summary>
    public static string OfPlugin(string privilege) => privilege.Split('/')[0];

    /// <summary>Returns what is wrong with the name of such a privilege, or null.</summary>
    public static string? Validate(string privilege)
    {
        var parts = privilege[Prefix.Length..].Split('/', 2);
        if (!CsiVolumes.IsPluginName(parts[0])) return $"The plugin in '{privilege}' {CsiVolumes.PluginNameRule}";
        if (parts is not [_, var volume]) return null;
        if (volume.EndsWith('*')) return $"'{privilege}' is a pattern: grant each volume, or the whole plugin with {Prefix}{parts[0]}";

        return CsiVolumes.IsVolumeId(volume) ? null : $"The volume in '{privilege}' {CsiVolumes.VolumeIdRule}";
    }
}
