using System.Collections.Immutable;

namespace MesosOrleans.Frameworks;

/// <summary>
/// In which of its roles a framework wants offers, and since when it wants everything again (SUPPRESS and REVIVE of Mesos 1.x, rule 7.8). What is said without naming a role holds for all, also for those that it is given later.
/// </summary>
internal sealed class RoleWishes
{
    private readonly Dictionary<string, Wish> _named = new(StringComparer.Ordinal);
    private Wish _others;
    private int _ticksHeld;

    /// <summary>
    /// Holds all offers until the next suppress or revive, or for at least one whole tick. A subscription revives, so after a failover
    /// each idle framework in turn would otherwise be offered every free agent.
    /// </summary>
    public void Hold() => _ticksHeld = 2;

    /// <returns>True if this tick ends a hold.</returns>
    public bool Tick() => _ticksHeld > 0 && --_ticksHeld == 0;

    public bool WantsOffers(string role) => _ticksHeld == 0 && !IsSuppressed(role);

    /// <summary>The count of revives at the role's newest one: a refusal that carries less is void.</summary>
    public long RevivedAt(string role) => Of(role).RevivedAt;

    public bool IsSuppressed(string role) => Of(role).IsSuppressed;

    /// <param name="roles">None: all.</param>
    public void Suppress(ImmutableArray<string> roles) => Change(roles, static wish => wish with { IsSuppressed = true });

    /// <param name="roles">None: all.</param>
    /// <param name="revives">The framework's count from now on.</param>
    public void Revive(ImmutableArray<string> roles, long revives) => Change(roles, _ => new Wish(false, revives));

    private Wish Of(string role) => _named.GetValueOrDefault(role, _others);

    private void Change(ImmutableArray<string> roles, Func<Wish, Wish> change)
    {
        _ticksHeld = 0;
        if (roles.IsEmpty)
        {
            _others = change(_others);
        }

        foreach (var role in roles.IsEmpty ? [.. _named.Keys] : roles)
        {
            _named[role] = change(Of(role));
        }
    }

    private readonly record struct Wish(bool IsSuppressed, long RevivedAt);
}
