namespace MesosOrleans.Quota;

/// <summary>The scalars of a role and its descendants, by resource name. Amounts of 0 are left out.</summary>
[GenerateSerializer, Immutable, Alias("mesos.RoleUsage")]
internal sealed record RoleUsage
{
    [Id(0)]
    public RoleQuota Quota { get; init; } = RoleQuota.None;

    /// <summary>Used by tasks and executors.</summary>
    [Id(1)]
    public Dictionary<string, double> Allocated { get; init; } = [];

    [Id(2)]
    public Dictionary<string, double> Offered { get; init; } = [];

    [Id(3)]
    public Dictionary<string, double> Reserved { get; init; } = [];

    /// <summary>Reserved or allocated, counted once.</summary>
    [Id(4)]
    public Dictionary<string, double> Consumed { get; init; } = [];

    /// <summary>The megabytes that a team's tasks really use, as the agents have reported. It is 0 for any other role.</summary>
    [Id(5)]
    public double UsedMem { get; init; }
}

/// <summary>The roles that have quota, reservations or resources, with their ancestors, and the scalars of all admitted slaves.</summary>
[GenerateSerializer, Immutable, Alias("mesos.UsageReport")]
internal sealed record UsageReport(
    [property: Id(0)] Dictionary<string, RoleUsage> Roles, [property: Id(1)] Dictionary<string, double> Capacity);
