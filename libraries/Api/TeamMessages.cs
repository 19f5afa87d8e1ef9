namespace MesosOrleans.Api;

/// <summary>A quota that is left out stays as the role has it.</summary>
internal sealed record TeamRequest(
    string Name, string? UnixUser = null, Dictionary<string, double>? Guarantees = null, Dictionary<string, double>? Limits = null);

/// <param name="Name">Also the team's role.</param>
/// <param name="UnixUser">Whom its work runs as.</param>
/// <param name="FirstId">The start of the user and group IDs of its containers.</param>
internal sealed record TeamAnswer(string Name, string UnixUser, uint FirstId)
{
    public required string[] Members { get; init; }

    /// <summary>The groups of single sign-on whose people are members.</summary>
    public required string[] Groups { get; init; }

    public required string[] Privileges { get; init; }

    /// <summary>The ports on which it may publish.</summary>
    public required string[] Ports { get; init; }

    public required string[] Hosts { get; init; }

    public required int MaxPriority { get; init; }

    public required Dictionary<string, double> Guarantees { get; init; }

    public required Dictionary<string, double> Limits { get; init; }

    /// <summary>What counts against its quota now, with the roles below it.</summary>
    public required Dictionary<string, double> Consumed { get; init; }

    /// <summary>The megabytes that its tasks really use.</summary>
    public required double UsedMem { get; init; }

    /// <summary>The roles below the team's that have a member, a quota, a grant or work, each with only its own.</summary>
    public TeamAnswer[] Children { get; init; } = [];

    /// <summary>The grants in words, or none.</summary>
    public IEnumerable<string> DescribeRights()
    {
        if (Privileges is [_, ..]) yield return $"privileges {string.Join(',', Privileges)}";
        if (Ports is [_, ..]) yield return $"ports {string.Join(',', Ports)}";
        if (Hosts is [_, ..]) yield return $"hosts {string.Join(',', Hosts)}";
        if (MaxPriority > 0) yield return $"priorities up to {MaxPriority}";
    }

    /// <summary>The resources that it uses, or that its quota names.</summary>
    public IEnumerable<string> ResourceNames() => Consumed.Keys.Union(Guarantees.Keys).Union(Limits.Keys).Order(StringComparer.Ordinal);
}

/// <param name="Id">With a slash at its start.</param>
/// <param name="IsTeam">It is the group of the caller's team.</param>
internal sealed record NameAnswer(string Id, bool IsTeam);
