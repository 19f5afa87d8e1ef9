using System.Collections.Immutable;

namespace MesosOrleans.Quota;

/// <summary>The quota of a role and its descendants, by resource name. A missing guarantee is 0, and a missing limit is none.</summary>
[GenerateSerializer, Immutable, Alias("mesos.RoleQuota")]
internal sealed record RoleQuota
{
    public static readonly RoleQuota None = new();

    [Id(0)]
    public ImmutableDictionary<string, double> Guarantees { get; init; } = [];

    [Id(1)]
    public ImmutableDictionary<string, double> Limits { get; init; } = [];

    public bool IsNone => Guarantees.IsEmpty && Limits.IsEmpty;

    /// <summary>The resources that have a guarantee or a limit, sorted.</summary>
    public IEnumerable<string> Names => Guarantees.Keys.Union(Limits.Keys).Order(StringComparer.Ordinal);

    public static long Milli(double amount) => (long)Math.Round(amount * 1000);

    public bool Equals(RoleQuota? other) =>
        other is not null && Guarantees.ToHashSet().SetEquals(other.Guarantees) && Limits.ToHashSet().SetEquals(other.Limits);

    public override int GetHashCode() => HashCode.Combine(Guarantees.Count, Limits.Count);
}

/// <summary>Replaces the whole quota of each named role, or of none. <see cref="RoleQuota.None"/> removes a quota.</summary>
[GenerateSerializer, Immutable, Alias("mesos.QuotaUpdate")]
internal sealed record QuotaUpdate(
    [property: Id(0)] ImmutableDictionary<string, RoleQuota> Quotas,
    [property: Id(1)] bool Force = false,
    [property: Id(2)] QuotaUpdateKind Kind = QuotaUpdateKind.Update);

internal enum QuotaUpdateKind
{
    Update,

    /// <summary>The role must have no quota yet.</summary>
    Set,

    /// <summary>The role must have a quota.</summary>
    Remove,
}

/// <summary>Why an update was refused. A conflict is HTTP 409, and anything else 400.</summary>
[GenerateSerializer, Immutable, Alias("mesos.QuotaRefusal")]
internal sealed record QuotaRefusal([property: Id(0)] string Message, [property: Id(1)] bool IsConflict = false);
