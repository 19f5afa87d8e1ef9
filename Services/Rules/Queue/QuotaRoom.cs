using MesosOrleans.Quota;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>
/// Forecasts whether quota would let a role have resources once some tasks are gone. The allocator still decides; this only keeps the
/// queue from killing or holding in vain. Only unreserved resources count, because a reservation is charged whether it is used or not.
/// </summary>
internal sealed class QuotaRoom(UsageReport? usage)
{
    private readonly Dictionary<string, RoleQuota> _quotas =
        (usage?.Roles ?? []).Where(role => !role.Value.Quota.IsNone).ToDictionary(role => role.Key, role => role.Value.Quota);

    private readonly List<Change> _planned = [];

    /// <summary>The IDs of the tasks whose quota the plans have counted. Plans for several agents can name the same task.</summary>
    private readonly HashSet<string> _freed = [];

    public bool HasQuota => _quotas.Count > 0;

    /// <summary>The same limits, or null if no role has a guarantee.</summary>
    public static QuotaRoom? WithoutGuarantees(UsageReport? usage)
    {
        if (usage is null || usage.Roles.Values.All(role => role.Quota.Guarantees.IsEmpty)) return null;

        var room = new QuotaRoom(usage);
        foreach (var (role, quota) in room._quotas.ToList()) room._quotas[role] = quota with { Guarantees = [] };
        return room;
    }

    public void Plan(string role, Resources taken, List<Occupant> freed)
    {
        if (_quotas.Count == 0) return;

        _planned.Add(new(role, taken, 1));
        _planned.AddRange(ChangesOf(freed));
        _freed.UnionWith(freed.Select(one => one.TaskId));
    }

    public bool IsFreed(Occupant occupant) => _freed.Contains(occupant.TaskId);

    /// <summary>The outermost role whose limit these resources would exceed, or null.</summary>
    public string? LimitInTheWay(string role, Resources taken) =>
        Exceeded(role, taken, []).Select(limit => limit.Role).MinBy(name => name.Length);

    /// <summary>Whether the task's end would free something in a limit that is still exceeded without the others.</summary>
    public bool IsRelievedBy(Occupant occupant, string role, Resources taken, IEnumerable<Occupant> freed) => Exceeded(role, taken, freed)
        .Any(limit => IsWithin(occupant.Work!.Task.Role, limit.Role) && occupant.Resources.Unreserved.Milli(limit.Resource) > 0);

    /// <summary>The outermost role with a limit that applies to this one, or null.</summary>
    public string? LimitOver(string role) =>
        _quotas.Where(one => !one.Value.Limits.IsEmpty && IsWithin(role, one.Key)).Select(one => one.Key).MinBy(name => name.Length);

    public bool Allows(string role, Resources taken, List<Occupant> freed)
    {
        if (_quotas.Count == 0) return true;
        if (Exceeded(role, taken, freed).Any()) return false;

        List<Change> changes = [.. _planned, new(role, taken, 1), .. ChangesOf(freed)];
        var names = _quotas.Values.SelectMany(quota => quota.Names).Distinct().Where(name => taken.Milli(name) > 0);
        return names.All(name => LeavesGuarantees(role, name, changes));
    }

    /// <summary>Whether the victim's roles keep their guarantees. A role that has the preemptor too loses nothing.</summary>
    public bool MayTake(Occupant victim, string preemptorRole, IEnumerable<Occupant> freed)
    {
        if (_quotas.Count == 0) return true;

        List<Change> changes = [.. _planned, .. ChangesOf(freed.Append(victim))];
        foreach (var (role, quota) in _quotas.Where(one => IsWithin(victim.Work!.Task.Role, one.Key) && !IsWithin(preemptorRole, one.Key)))
        {
            var touched = quota.Guarantees.Where(guarantee => victim.Resources.Milli(guarantee.Key) > 0);
            if (touched.Any(guarantee => Consumed(role, guarantee.Key, changes) < RoleQuota.Milli(guarantee.Value))) return false;
        }

        return true;
    }

    public static bool IsWithin(string role, string ancestor) => role == ancestor || Reservation.IsBelow(role, ancestor);

    private IEnumerable<Change> ChangesOf(IEnumerable<Occupant> freed) =>
        freed.Where(one => !IsFreed(one)).Select(one => new Change(one.Work?.Task.Role ?? Resource.AnyRole, one.Resources.Unreserved, -1));

    private IEnumerable<(string Role, string Resource)> Exceeded(string role, Resources taken, IEnumerable<Occupant> freed)
    {
        List<Change> changes = [.. _planned, new(role, taken, 1), .. ChangesOf(freed)];
        return
            from quota in _quotas
            where IsWithin(role, quota.Key)
            from limit in quota.Value.Limits
            where taken.Milli(limit.Key) > 0 && Consumed(quota.Key, limit.Key, changes) > RoleQuota.Milli(limit.Value)
            select (quota.Key, limit.Key);
    }

    private bool LeavesGuarantees(string role, string name, List<Change> changes)
    {
        var guaranteed = _quotas.Where(one => one.Value.Guarantees.ContainsKey(name)).Select(one => one.Key).ToList();
        if (guaranteed.Exists(other => IsWithin(role, other) && Missing(other) >= 0)) return true;

        var others = guaranteed.FindAll(other => !IsWithin(role, other));
        var outermost = others.FindAll(other => !others.Exists(above => Reservation.IsBelow(other, above)));
        var owed = outermost.Sum(other => Math.Max(0, Missing(other)));
        var teams = usage!.Roles.Keys.Concat(changes.Select(change => change.Role)).Select(Teams.Of).Distinct();
        var free = RoleQuota.Milli(usage.Capacity.GetValueOrDefault(name)) - teams.Sum(team => Consumed(team, name, changes));
        return owed == 0 || free >= owed;

        long Missing(string other) => RoleQuota.Milli(_quotas[other].Guarantees[name]) - Consumed(other, name, changes);
    }

    private long Consumed(string role, string name, List<Change> changes)
    {
        var reported = RoleQuota.Milli(usage!.Roles.GetValueOrDefault(role)?.Consumed.GetValueOrDefault(name) ?? 0);
        return reported + changes.Where(change => IsWithin(change.Role, role)).Sum(change => change.Sign * change.Resources.Milli(name));
    }

    private readonly record struct Change(string Role, Resources Resources, int Sign);
}
