using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Values;

namespace MesosOrleans.Http;

/// <summary>A role: whose frameworks there are, and what they hold together.</summary>
/// <param name="Name">The role.</param>
/// <param name="Weight">In the allocation.</param>
/// <param name="Frameworks">Those that live, by their IDs.</param>
/// <param name="Held">Their unfinished tasks and their offers.</param>
public sealed record RoleView(string Name, double Weight, ImmutableArray<FrameworkId> Frameworks, Resources Held)
{
    /// <summary>Null if the allocator did not tell.</summary>
    internal RoleUsage? Usage { get; init; }

    /// <summary>Adds the usage, the roles that have only quota or reservations, and all ancestors, as Mesos 1.x lists them.</summary>
    internal static IEnumerable<RoleView> Complete(ImmutableArray<RoleView> roles, UsageReport? usage)
    {
        var known = roles.ToDictionary(role => role.Name);
        return RolePath.WithAncestors(known.Keys.Concat(usage?.Roles.Keys.AsEnumerable() ?? [])).Select(name =>
            known.GetValueOrDefault(name, new(name, 1, [], default)) with { Usage = usage?.Roles.GetValueOrDefault(name, new()) });
    }

    /// <summary>All roles by their names: those that the operator has named, and those that frameworks have.</summary>
    /// <param name="roles">Weights by role; one that is not there has 1.</param>
    /// <param name="frameworks">The first page of each framework.</param>
    public static ImmutableArray<RoleView> Of(IReadOnlyDictionary<string, double> roles, IEnumerable<FrameworkPage> frameworks)
    {
        ArgumentNullException.ThrowIfNull(roles);
        FrameworkPage[] pages = [.. frameworks];
        var members = pages.SelectMany(page => page.Framework!.Info.AllRoles().Select(role => (Role: role, Id: page.Framework.Info.Id ?? default))).ToLookup(member => member.Role, member => member.Id);
        var held = pages.SelectMany(page => page.Held).ToLookup(share => share.Holder.Role);
        return [.. roles.Keys.Union(members.Select(role => role.Key)).Union(held.Select(role => role.Key)).Order(StringComparer.Ordinal).Select(role =>
            new RoleView(role, roles.GetValueOrDefault(role, 1), [.. members[role].OrderBy(id => id.Value, StringComparer.Ordinal)], FrameworkPages.Sum(held[role])))];
    }
}
