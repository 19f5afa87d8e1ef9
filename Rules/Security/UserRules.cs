namespace MesosOrleans.Security;

/// <summary>What to change about a user. A null keeps the field.</summary>
/// <param name="Kind">The new kind. Any other than member drops the roles and Unix users.</param>
/// <param name="Roles">Replaces all roles.</param>
/// <param name="UnixUsers">Replaces all Unix users.</param>
/// <param name="Salt">Gives the user a new secret.</param>
internal sealed record UserEdit(string? Kind, string[]? Roles, string[]? UnixUsers, string? Salt);

internal static class UserRules
{
    public static AccessState Add(AccessState state, StoredUser user) =>
        state with { Users = state.Users.Add(user with { Key = state.Keys?.Active }) };

    public static StoredUser Edit(StoredUser user, UserEdit edit, DateTimeOffset now)
    {
        var kind = edit.Kind ?? user.Kind;
        var isMember = kind == StoredUser.Member;
        return user with
        {
            Kind = kind,
            Roles = edit.Roles ?? (isMember ? user.Roles : []),
            UnixUsers = edit.UnixUsers ?? (isMember ? user.UnixUsers : []),
            Salt = edit.Salt ?? user.Salt,
            Revision = AccessRules.NextRevision(user.Revision, now),
        };
    }

    public static Decision<AccessState> Remove(AccessState state, StoredUser user)
    {
        var rest = state.Users.Remove(user);
        if (!rest.Any(one => one.Kind == StoredUser.Operator)) return LastOperator(user);

        var removed = state.RemovedUsers.Add(user.Salt);
        if (user.Login is { } login) removed = [.. removed.Union([SignOnRules.TombstoneOf(user.Name, login)])];

        return state with { Users = rest, RemovedUsers = removed };
    }

    public static Decision<AccessState> Replace(AccessState state, StoredUser before, StoredUser after)
    {
        var hasNewSecret = after.Salt != before.Salt;
        var users = state.Users.Replace(before, hasNewSecret ? after with { Key = state.Keys?.Active } : after);
        if (!users.Any(user => user.Kind == StoredUser.Operator)) return LastOperator(before);

        // No older copy of the records may bring the former secret back.
        var removed = hasNewSecret ? state.RemovedUsers.Add(before.Salt) : state.RemovedUsers;
        return state with { Users = users, RemovedUsers = removed };
    }

    private static AccessRefusal LastOperator(StoredUser user) =>
        new(RefusalCause.Conflict, $"'{user.Name}' is the last operator; add another one first with 'mesos user add'");
}
