using MesosOrleans.Protocol;

namespace MesosOrleans.Authorization;

/// <summary>What the tasks of a role, and of the roles below it, may ask for although they do not run as root.</summary>
/// <param name="Role">The role.</param>
/// <param name="Privileges">Names of <see cref="Protocol.Privileges.Names"/> and <see cref="CsiPrivileges"/>.</param>
[GenerateSerializer, Immutable, Alias("mesos.PrivilegeGrant")]
internal sealed record PrivilegeGrant([property: Id(0)] string Role, [property: Id(1)] string[] Privileges)
{
    public static string Forms => $"{string.Join(", ", Protocol.Privileges.Names)}, {CsiPrivileges.Forms}";

    public string? Validate()
    {
        if (Privileges is []) return $"A grant needs some of the privileges {Forms}";

        var isCsi = Privileges.ToLookup(name => name is not null && CsiPrivileges.IsOne(name));
        if (Protocol.Privileges.Validate(isCsi[false]) is { } unknown) return $"{unknown}, {CsiPrivileges.Forms}";

        return isCsi[true].Select(CsiPrivileges.Validate).FirstOrDefault(problem => problem is not null);
    }

    public bool AppliesTo(string role) => role == Role || role.StartsWith(Role + "/", StringComparison.Ordinal);
}
