namespace MesosOrleans.Security;

/// <summary>A person for whom the provider vouches.</summary>
internal sealed record ProviderIdentity(string Subject, string Name, string[] Groups);

/// <summary>The records after a login. The user is null if none of the person's groups has rights.</summary>
internal sealed record SignOnResult(AccessState State, string? User);

/// <summary>
/// Makes ordinary users of the people whom a provider vouches for. Their records hold groups and no rights, so a change of a group's
/// rights holds at once, and none of them counts as the operator who must always be able to log in.
/// </summary>
internal static class SignOnRules
{
    /// <summary>Begins the name of every such user. A local user's name has no slash, so nobody can pose as one.</summary>
    public const string Prefix = "sso/";

    /// <summary>Each login rewrites the one record that holds all users.</summary>
    public const int MaxUsers = 2000, MaxGroups = 500;

    private const int MaxNameLength = 55, MaxGroupLength = 512, SuffixBytes = 4;

    /// <summary>Gives a user of the provider the rights of its groups. An operator's group wins, and then a member's.</summary>
    public static StoredUser Resolve(StoredUser user, StoredSignOn? settings)
    {
        if (user.Login is not { } login || settings?.Provider?.Id != login.Provider) return user;

        var byKind = settings.Groups.Where(group => login.Groups.Contains(group.Name)).ToLookup(group => group.Kind);
        if (byKind.Contains(StoredUser.Operator)) return user with { Kind = StoredUser.Operator };
        if (!byKind.Contains(StoredUser.Member)) return byKind.Contains(StoredUser.Reader) ? user with { Kind = StoredUser.Reader } : user;

        var teams = byKind[StoredUser.Member].ToList();
        return user with
        {
            Kind = StoredUser.Member,
            Roles = [.. teams.SelectMany(team => team.Roles).Distinct()],
            UnixUsers = [.. teams.SelectMany(team => team.UnixUsers).Distinct()],
        };
    }

    /// <summary>Whether the secret of a <see cref="Resolve">resolved</see> user works.</summary>
    public static bool MayEnter(StoredUser user, DateTimeOffset now) =>
        user.Kind != StoredUser.None && (user.Login is null || now < user.Login.Expires);

    /// <param name="state">The latest records.</param>
    /// <param name="providerId">The provider that has vouched.</param>
    /// <param name="person">Whom it has vouched for.</param>
    /// <param name="salt">A new random text.</param>
    /// <param name="now">The time.</param>
    public static Decision<SignOnResult> LogIn(
        AccessState state, string providerId, ProviderIdentity person, string salt, DateTimeOffset now)
    {
        if (state.SignOn is not { Provider: { } provider } settings || provider.Id != providerId)
        {
            return new AccessRefusal(RefusalCause.Conflict, "The settings of single sign-on have changed meanwhile. Try again.");
        }

        string[] groups = [.. settings.Groups.Select(group => group.Name).Intersect(person.Groups)];
        var known = state.Users.FirstOrDefault(user => user.Login?.Subject == person.Subject && user.Login.Issuer == provider.Issuer);
        if (groups is [] && known is null or { Login.Groups: [] }) return new SignOnResult(state, null);
        if (known is null && state.Users.Count(user => user.Login is not null) >= MaxUsers)
        {
            return new AccessRefusal(RefusalCause.Conflict, $"The cluster has {MaxUsers} users of single sign-on, which is its limit. "
                + "Ask an operator to take out former ones with 'mesos user remove'.");
        }

        // A login in the browser must not end the one in a terminal, and an ended secret must not work again.
        var keepsSecret = known is not null && MayEnter(Resolve(known, settings), now);
        var loginSalt = keepsSecret ? known!.Login!.Salt : salt;
        var before = known ?? new(NameFor(person, provider, state), StoredUser.None, salt, [], []);
        var after = before with
        {
            Login = new(provider.Issuer, person.Subject, provider.Id, groups, loginSalt, now + provider.LoginLifetime),
            Key = state.Keys?.Active,
            Revision = AccessRules.NextRevision(before.Revision, now),
        };
        var users = known is null ? state.Users.Add(after) : state.Users.Replace(known, after);
        return new SignOnResult(state with { Users = users }, groups is [] ? null : after.Name);
    }

    public static AccessState Change(AccessState state, Func<StoredSignOn, StoredSignOn> change, DateTimeOffset now)
    {
        var before = state.SignOn ?? new();
        return state with { SignOn = change(before) with { Revision = AccessRules.NextRevision(before.Revision, now) } };
    }

    public static StoredSignOn Map(StoredSignOn settings, StoredGroup group) =>
        settings with { Groups = settings.Groups.RemoveAll(one => one.Name == group.Name).Add(group) };

    /// <summary>The users lose the group too, so that rights which it gets later bring no ended login back.</summary>
    public static AccessState Unmap(AccessState state, string group, DateTimeOffset now)
    {
        var users = state.Users.Select(user => user.Login?.Groups.Contains(group) == true ? Leave(user, group, now) : user);
        var next = Change(state, settings => settings with { Groups = settings.Groups.RemoveAll(one => one.Name == group) }, now);
        return next with { Users = [.. users] };
    }

    /// <summary>The records keep this of a removed user, so that its name, with its rules and work, goes to nobody else.</summary>
    public static string TombstoneOf(string name, StoredLogin login) => $"{name} {SuffixOf(login.Issuer, login.Subject)}";

    public static string? ValidateGroup(string name, StoredSignOn? settings)
    {
        if (name.Length is 0 or > MaxGroupLength || name.Any(char.IsControl))
        {
            return $"a group's name needs 1 to {MaxGroupLength} characters, and no control character";
        }

        return settings?.Groups.Count(group => group.Name != name) >= MaxGroups ? $"at most {MaxGroups} groups can have rights" : null;
    }

    /// <summary>A secret or a token may go to such an address. Plain HTTP serves only a provider on the silo's own machine.</summary>
    public static bool IsSafeUrl(string? text) => Uri.TryCreate(text, UriKind.Absolute, out var url) && url.UserInfo == ""
        && (url.Scheme == Uri.UriSchemeHttps || (url.Scheme == Uri.UriSchemeHttp && url.IsLoopback));

    private static StoredUser Leave(StoredUser user, string group, DateTimeOffset now) => user with
    {
        Login = user.Login! with { Groups = [.. user.Login.Groups.Except([group])] },
        Revision = AccessRules.NextRevision(user.Revision, now),
    };

    private static string SuffixOf(string issuer, string subject) =>
        Convert.ToHexStringLower(AccessRules.Hash($"{issuer} {subject}"), 0, SuffixBytes);

    private static bool IsTaken(string name, string suffix, AccessState state) => state.Users.Any(user => user.Name == name)
        || state.RemovedUsers.Any(removed => removed.Split(' ') is [var former, var owner] && former == name && owner != suffix);

    /// <summary>People can often choose their name at the provider, so one that is taken gets a suffix and shares nothing.</summary>
    private static string NameFor(ProviderIdentity person, StoredProvider provider, AccessState state)
    {
        var letters = person.Name.ToLowerInvariant().Take(MaxNameLength)
            .Select(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '@' ? letter : '_');
        var plain = string.Concat(letters).TrimStart('.', '-', '@', '_');
        var suffix = SuffixOf(provider.Issuer, person.Subject);
        var name = Prefix + (plain == "" ? suffix : plain);
        while (IsTaken(name, suffix, state)) name = $"{name}-{suffix}";

        return name;
    }
}
