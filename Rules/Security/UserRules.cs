namespace MesosOrleans.Security;

/// <summary>What to change about a user. A null keeps the field.</summary>
/// <param name="Kind">The new kind. Any other than member drops the roles and Unix users.</param>
/// <param name="Roles">Replaces all roles.</param>
/// <param name="UnixUsers">Replaces all Unix users.</param>
/// <param name="Salt">Gives the user a new secret.</param>
internal sealed record UserEdit(string? Kind, string[]? Roles, string[]? UnixUsers, string? Salt);

internal static class UserRules
{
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

    public static Decision<AccessState> Replace(AccessState state, StoredUser before, StoredUser after)
    {
        var users = state.Users.Replace(before, after);
        if (!users.Any(user => user.Kind == StoredUser.Operator))
        {
            return new AccessRefusal(RefusalCause.Conflict, $"'{before.Name}' is the last operator; add another one first");
        }

        // No older copy of the records may bring the former secret back.
        var removed = after.Salt == before.Salt ? state.RemovedUsers : state.RemovedUsers.Add(before.Salt);
        return state with { Users = users, RemovedUsers = removed };
    }
}
