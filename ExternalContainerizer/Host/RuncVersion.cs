namespace MesosOrleans.ExternalContainerizer.Host;

internal static class RuncVersion
{
    /// <summary>
    /// Before 1.3, runc looks each supplementary group up by name in the container's <c>/etc/group</c>, after the mounts and at each exec.
    /// An unknown version counts as an old one.
    /// </summary>
    /// <param name="version">Such as <c>1.1.5+ds1</c> or <c>1.3.0-rc.1</c>.</param>
    public static bool LooksGroupsUp(string? version) =>
        !Version.TryParse(string.Join('.', (version ?? "").Split('.').Take(2)), out var parsed) || parsed < new Version(1, 3);
}
