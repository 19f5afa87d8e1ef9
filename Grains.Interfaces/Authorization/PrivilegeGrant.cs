namespace MesosOrleans.Authorization;

/// <summary>What the tasks of a role, and of the roles below it, may ask for although they do not run as root.</summary>
/// <param name="Role">The role.</param>
/// <param name="Privileges">Names of <see cref="Protocol.Privileges.Names"/>.</param>
[GenerateSerializer, Immutable, Alias("mesos.PrivilegeGrant")]
internal sealed record PrivilegeGrant([property: Id(0)] string Role, [property: Id(1)] string[] Privileges)
{
    public string? Validate() => Privileges is []
        ? $"A grant needs some of the privileges {string.Join(", ", Protocol.Privileges.Names)}"
        : Protocol.Privileges.Validate(Privileges);

    public bool AppliesTo(string role) => role == Role || role.StartsWith(Role + "/", StringComparison.Ordinal);
}
