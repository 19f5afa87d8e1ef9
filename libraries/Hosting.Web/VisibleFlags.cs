using MesosOrleans.Authentication;
using MesosOrleans.Flags;

namespace MesosOrleans.Web;

/// <summary>Keeps the agent's flags that name roles from a reader who may not see every role.</summary>
internal static class VisibleFlags
{
    /// <param name="rights">Those of a pass. Null means that the reader sees everything.</param>
    public static string[] HiddenBy(ViewRights? rights) =>
        rights is null || rights.Roles.AllowsAll ? [] : [AgentFlags.Resources.Name, AgentFlags.DefaultRole.Name];
}
