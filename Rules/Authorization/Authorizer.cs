using System.Collections.Immutable;
using MesosOrleans.Authentication;

namespace MesosOrleans.Authorization;

/// <summary>What somebody wants to do, and to whom.</summary>
/// <param name="Action">What.</param>
/// <param name="Subjects">Who: as many as the action has, in its order.</param>
/// <param name="Object">To whom or what.</param>
public sealed record AuthorizationRequest(AclAction Action, ImmutableArray<Entity> Subjects, Entity Object)
{
    /// <summary>A principal, or anybody if there is none (Mesos 0.20: a framework without a principal is ANY), wants to do something to one object; to any, if that has no name.</summary>
    public static AuthorizationRequest Of(AclAction action, string? principal, string? target) =>
        new(action, [principal is null ? Entity.Any : Entity.Some(principal)], target is null ? Entity.Any : Entity.Some(target));
}

/// <summary>
/// Decides by ACLs (rule 19.10; Mesos 0.19 src/authorizer/authorizer.hpp): the first rule of the action that is about the subjects and the object of the request decides, and lets it pass if it allows both;
/// if none is about it, <see cref="Acls.AllowsByDefault"/> decides. Several rules are never taken together.
/// </summary>
public static class Authorizer
{
    public static bool Allows(Acls acls, AuthorizationRequest request)
    {
        ArgumentNullException.ThrowIfNull(acls);
        ArgumentNullException.ThrowIfNull(request);
        foreach (var acl in acls.Rules.GetValueOrDefault(request.Action, []))
        {
            if (Each(acl, request, (rule, asked) => rule.Matches(asked)))
            {
                return Each(acl, request, (rule, asked) => rule.Allows(asked));
            }
        }

        return acls.AllowsByDefault(request.Action);
    }

    /// <summary>What the rules come to for one reader of sandboxes, for an agent, which has no rules. Null as the reader: anybody.</summary>
    public static SandboxRights SandboxesOf(Acls acls, string? principal)
    {
        var rules = RulesOf(acls, AclAction.AccessSandboxes, principal);
        var named = rules.Rules.Select(rule => rule.Name).Distinct();
        return new SandboxRights(rules.AllowsOthers, [.. named.Where(user => rules.Allows(user) != rules.AllowsOthers)]);
    }

    /// <summary>Whether no object is denied. A request for ANY does not tell, because it skips the rules that name objects.</summary>
    public static bool AllowsAll(Acls acls, AclAction action, string? principal) =>
        acls.Rules.ContainsKey(action) ? RulesOf(acls, action, principal).AllowsAll : acls.AllowsByDefault(action);

    /// <summary>The rules of an action that concern one principal, up to the first that covers every object.</summary>
    internal static NameRules RulesOf(Acls acls, AclAction action, string? principal)
    {
        ArgumentNullException.ThrowIfNull(acls);
        var subject = principal is null ? Entity.Any : Entity.Some(principal);
        List<(string, bool)> named = [];
        foreach (var acl in acls.Rules.GetValueOrDefault(action, []).Where(acl => acl.Subjects[0].Matches(subject)))
        {
            var isAllowed = acl.Subjects[0].Allows(subject);
            if (acl.Object.Type != EntityType.Some)
            {
                return new([.. named], isAllowed && acl.Object.Type == EntityType.Any);
            }

            named.AddRange(acl.Object.Values.Select(name => (name, isAllowed)));
        }

        return new([.. named], acls.AllowsByDefault(action));
    }

    private static bool Each(Acl acl, AuthorizationRequest request, Func<Entity, Entity, bool> holds)
    {
        for (var i = 0; i < acl.Subjects.Length; i++)
        {
            if (!holds(acl.Subjects[i], request.Subjects[i]))
            {
                return false;
            }
        }

        return holds(acl.Object, request.Object);
    }
}
