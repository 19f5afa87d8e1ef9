namespace MesosOrleans.Protocol;

/// <summary>What the cluster allows a team when one of its tasks starts. The agent has the kernel enforce it.</summary>
/// <param name="TeamMem">The limit of the top-level role's quota in megabytes, or null.</param>
/// <param name="RoleMem">The lowest limit of the task's role and the roles above it, or null.</param>
/// <param name="GrantedPorts">The ports on which any role may publish, as ranges in Mesos's notation.</param>
/// <param name="OwnPorts">Those of them that are the team's.</param>
[GenerateSerializer, Immutable, Alias("mesos.TeamTerms")]
internal sealed record TeamTerms(
    [property: Id(0)] double? TeamMem, [property: Id(1)] double? RoleMem, [property: Id(2)] string GrantedPorts,
    [property: Id(3)] string OwnPorts);
