using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using MesosOrleans.Api;
using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Security;
using MesosOrleans.Services.Definitions;

namespace MesosOrleans.Silo.Security;

/// <summary>One revision of the access records, with what follows from them and the cluster key.</summary>
internal sealed class AccessView
{
    private readonly HashSet<string> _removed;
    private readonly ConditionalWeakTable<Acls, Acls> _acls = [];
    private readonly Dictionary<string, Credential> _users;
    private readonly Dictionary<string, StoredUser> _records;
    private readonly SealingKey? _formerKey;

    /// <summary>The keyring must have the active key.</summary>
    public AccessView(AccessState state, ClusterKeyring keys, TimeSpan lifetime)
    {
        State = state;
        Key = keys.ActiveIn(state)!;
        RecordKey = state.Keys?.First ?? Key.Id;
        Signer = new(state.Authorities[state.Signer], Key, lifetime);
        Trust = new(string.Concat(state.Authorities.Select(one => one.Certificate)), AccessRules.MastersOf(state));
        _formerKey = keys.Find(state.Keys?.Former);
        _removed = [.. state.RemovedNodes];
        Users = [.. state.Users.Select(user => SignOnRules.Resolve(user, state.SignOn))];
        Teams = new(TeamRules.IdentitiesOf(state));
        _records = Users.ToDictionary(user => user.Name);
        _users = state.Users.ToDictionary(user => user.Name, LoginOf);
    }

    public AccessState State { get; }

    /// <summary>All users with the rights that they have now, including those of single sign-on.</summary>
    public ImmutableArray<StoredUser> Users { get; }

    /// <summary>It also has the identities that the records will get with their next change.</summary>
    public TeamTable Teams { get; }

    public SealingKey Key { get; }

    /// <summary>An adopted role may have a name that no group can have.</summary>
    public StoredTeam? TeamWithGroup(string name) => ServiceIds.IsDnsLabel(name) ? TeamRules.Find(State, name) : null;

    public string? GroupOf(string? principal)
    {
        if (_records.GetValueOrDefault(principal ?? "") is not { Kind: StoredUser.Member } user) return null;

        var team = user.Roles.Select(TeamNames.FirstPartOf).Distinct().ToList() is [var role] ? TeamWithGroup(role) : null;
        return team is not null && user.UnixUsers.Contains(team.UnixUser) ? team.Name : null;
    }

    /// <summary>The key under which the registry keeps the access records.</summary>
    public string RecordKey { get; }

    public CertificateAuthority Signer { get; }

    public TrustAnswer Trust { get; }

    public string TrustTag => field ??= Convert.ToHexStringLower(AccessRules.Hash(Trust.ToString()), 0, 8);

    public static StoredUser NewUser(UserRequest user) =>
        new(user.Name, user.Kind, NewSalt(), user.Roles ?? [], user.UnixUsers ?? []);

    public static string NewSalt() => RandomNumberGenerator.GetHexString(32);

    public static (StoredToken Stored, Credential Secret) NewToken(TokenRequest token, DateTimeOffset now)
    {
        var secret = new Credential(RandomNumberGenerator.GetHexString(8, lowercase: true), RandomNumberGenerator.GetHexString(32));
        // A silo's token yields the cluster key.
        var (ttl, uses) = token.Kind == JoinToken.Silo ? (TimeSpan.FromHours(1), 1) : (TimeSpan.FromDays(1), (int?)null);
        var expires = now.AddSeconds(token.TtlSeconds ?? ttl.TotalSeconds);
        var stored = new StoredToken(secret.Principal, token.Kind, AccessRules.Hash(secret.Secret), expires, token.Uses ?? uses)
        {
            RetireAfter = token.RetireAfterSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
        };
        return (stored, secret);
    }

    public StoredUser? User(string name) => _records.GetValueOrDefault(name);

    public bool IsRemoved(string node) => _removed.Contains(node);

    public Credential LoginOfNode(string node) => LoginOfNode(node, Key);

    public Credential? FormerLoginOfNode(string node) => _formerKey is null ? null : LoginOfNode(node, _formerKey);

    public Credential? FindFormer(string principal) =>
        principal.Split('/') is ["agent", { Length: 32 } node] && !IsRemoved(node) ? FormerLoginOfNode(node) : null;

    public Credential? Find(string principal)
    {
        if (principal.Split('/') is ["agent", { Length: 32 } node]) return IsRemoved(node) ? null : LoginOfNode(node);

        return User(principal) is { } user && SignOnRules.MayEnter(user, TimeProvider.System.GetUtcNow()) ? _users[principal] : null;
    }

    public Acls Extend(Acls given) => _acls.GetOrAdd(given, UserAcls.Of, Users);

    public string Format(string kind, Credential secret) =>
        new JoinToken(kind, Trust.Masters, Certificates.Fingerprint(Signer.Certificate), secret).Format();

    private static Credential LoginOfNode(string node, SealingKey key) =>
        new(AccessRules.AgentPrefix + node, key.LoginSecret(AccessRules.AgentPrefix, node));

    private Credential LoginOf(StoredUser user)
    {
        var key = KeyRotation.HasFormerSecret(State, user) ? _formerKey ?? Key : Key;
        return new(user.Name, key.LoginSecret(user.Name, user.Salt + user.Login?.Salt));
    }
}
