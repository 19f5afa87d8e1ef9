using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.Values;

/// <summary>One entry of a resource's reservation stack (mesos.Resource.ReservationInfo). Equal reservations merge.</summary>
/// <param name="Role">The role that may use the resource, together with the roles below it.</param>
/// <param name="Principal">Who reserves. A caller that has a principal must name it here.</param>
[GenerateSerializer, Immutable, Alias("mesos.Reservation")]
public sealed record Reservation([property: Id(0)] string Role, [property: Id(1)] string? Principal = null)
{
    /// <summary>Dynamic, unless the agent's flags made the reservation.</summary>
    [Id(2)]
    public ReservationType Type { get; init; } = ReservationType.Dynamic;

    /// <summary>Labels keep the reservations of one role apart. Their order is kept but not compared.</summary>
    [Id(3)]
    public ImmutableArray<Label> Labels { get => field.IsDefault ? [] : field; init; } = [];

    internal IEnumerable<Label> SortedLabels =>
        Labels.OrderBy(label => label.Key, StringComparer.Ordinal).ThenBy(label => label.Value, StringComparer.Ordinal);

    /// <inheritdoc/>
    public bool Equals(Reservation? other) => other is not null
        && (Type, Role, Principal) == (other.Type, other.Role, other.Principal) && SortedLabels.SequenceEqual(other.SortedLabels);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Type, Role, Principal, Labels.Length);

    /// <summary>For example <c>eng, dynamic by ann, {app: db}</c>.</summary>
    public override string ToString() => Role
        + (Type == ReservationType.Dynamic ? ", dynamic" : "")
        + (Principal is null ? "" : $" by {Principal}")
        + (Labels.IsEmpty ? "" : $", {{{string.Join(", ", Labels.Select(label => $"{label.Key}: {label.Value}"))}}}");

    /// <summary>True if <paramref name="role"/> lies strictly below <paramref name="ancestor"/>, as eng/web does below eng.</summary>
    internal static bool IsBelow(string role, string ancestor) =>
        role.Length > ancestor.Length && role[ancestor.Length] == '/' && role.StartsWith(ancestor, StringComparison.Ordinal);
}

/// <summary>How a reservation was made (mesos.Resource.ReservationInfo.Type).</summary>
[WireEnum]
public enum ReservationType
{
    /// <summary>A type that this version does not know.</summary>
    Unknown = 0,

    /// <summary>By the agent's <c>--resources</c>.</summary>
    Static = 1,

    /// <summary>By a RESERVE operation.</summary>
    Dynamic = 2,
}
