using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using MesosOrleans.Api;
using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Security;

namespace MesosOrleans.Silo.Security;

/// <summary>One revision of the access records, with what follows from them and the cluster key.</summary>
internal sealed class AccessView(AccessState state, SealingKey key, TimeSpan lifetime)
{
    private readonly HashSet<string> _removed = [.. state.RemovedNodes];
    private readonly ConditionalWeakTable<Acls, Acls> _acls = [];

    private readonly Dictionary<string, Credential> _users =
        state.Users.ToDictionary(user => user.Name, user => new Credential(user.Name, key.LoginSecret(user.Name, user.Salt)));

    private readonly Dictionary<string, StoredUser> _records = state.Users.ToDictionary(user => user.Name);

    public AccessState State => state;

    public CertificateAuthority Signer { get; } = new(state.Authorities[state.Signer], key, lifetime);

    public TrustAnswer Trust { get; } = new(string.Concat(state.Authorities.Select(one => one.Certificate)), AccessRules.MastersOf(state));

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

    public Credential LoginOfNode(string node) => new(AccessRules.AgentPrefix + node, key.LoginSecret(AccessRules.AgentPrefix, node));

    public Credential? Find(string principal) => principal.Split('/') is ["agent", { Length: 32 } node]
        ? IsRemoved(node) ? null : LoginOfNode(node)
        : _users.GetValueOrDefault(principal);

    public Acls Extend(Acls given) => _acls.GetOrAdd(given, UserAcls.Of, state.Users);

    public string Format(string kind, Credential secret) =>
        new JoinToken(kind, Trust.Masters, Certificates.Fingerprint(Signer.Certificate), secret).Format();
}
