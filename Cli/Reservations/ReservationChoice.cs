using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Cli.Reservations;

/// <summary>Finds the entry of an agent's resources that an operator means, so that nobody has to type a whole reservation.</summary>
internal sealed record ReservationChoice(string? Disk, ImmutableArray<Label>? Labels = null, string? Principal = null)
{
    public bool Matches(Resource entry) =>
        (Disk is null || entry.Name != "disk" || Disk.TrimEnd('/') == entry.Disk?.Source?.Root.TrimEnd('/'))
        && (Principal is null || Principal == entry.Reservations.LastOrDefault()?.Principal)
        && (Labels ?? []).All(label => LabelsOf(entry).Contains(label));

    /// <summary>Gives an amount of a role the reservations and disk of the matching entry. The master checks that it is free.</summary>
    /// <exception cref="CliException">No entry matches, or several do.</exception>
    public Resource Resolve(Resource wanted, Resources held)
    {
        var alike = held.List.Where(entry => entry.Name == wanted.Name && entry.Role == wanted.Role && Matches(entry)).ToList();
        var found = alike.FindAll(entry => !entry.IsVolume);
        // A flag that is left out means "none" if that decides the matter.
        var exact = found.FindAll(entry => (Disk is not null || entry.Disk is null) && LabelsOf(entry).Length == (Labels?.Length ?? 0));
        var anonymous = exact.FindAll(entry => entry.Reservations.LastOrDefault()?.Principal is null);
        if (new[] { found, exact, anonymous }.FirstOrDefault(some => some.Count == 1) is [var chosen])
        {
            return wanted.WithReservations(chosen.Reservations).WithSource(chosen.Disk?.Source);
        }

        throw new CliException(
            found.Count > 1 ? $"{wanted} could mean any of {string.Join("; ", found)}. Choose with --labels, --reserved_by or --disk"
            : alike.Count > 0 ? $"volumes take all of that disk: {string.Join("; ", alike)}. Destroy or shrink one first"
            : wanted.Role == Resource.AnyRole ? $"the agent has no unreserved '{wanted.Name}'{(Disk is null ? "" : $" at {Disk}")}"
            : $"the agent has no such reservation of '{wanted.Name}' for the role '{wanted.Role}'; 'mesos reserve' lists and makes them");
    }

    private static ImmutableArray<Label> LabelsOf(Resource entry) => entry.Reservations.LastOrDefault()?.Labels ?? [];
}
