using MesosOrleans.Authentication;
using MesosOrleans.Authorization;

namespace MesosOrleans.Security;

/// <summary>Words a denial whose object is the user, role or principal of existing work, which the request did not name.</summary>
internal static class OwnerDenials
{
    /// <summary>Names the object only if the principal may see it.</summary>
    public static string Describe(AclDenial denial, ViewRights rights) => Shows(rights, denial)
        ? denial.ToString()
        : $"--acls denies {denial.Action} for that owner to principal {denial.Principal ?? "(nobody)"}";

    private static bool Shows(ViewRights rights, AclDenial denial)
    {
        if (denial.Target is not { } target || !rights.HidesAny) return true;
        return denial.Action.Object switch
        {
            "roles" => rights.ShowsWorkOf(target),
            "users" => rights.Frameworks.Allows(target) && rights.Tasks.Allows(target),
            _ => target == denial.Principal,
        };
    }
}
