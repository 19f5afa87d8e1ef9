using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace MesosOrleans.Security;

/// <summary>The rules for tokens, users and the names in certificates. Each check returns why it refuses, or null.</summary>
internal static partial class AccessRules
{
    /// <summary>Begins the principal of an agent that has joined. The name of a user has no slash.</summary>
    public const string AgentPrefix = "agent/";

    /// <summary>The bounds of an ephemeral node's absence.</summary>
    public const double MinRetireSeconds = 10, MaxRetireSeconds = 365 * 86_400;

    private const int MaxNames = 4;

    /// <summary>An expired token stays listed this long, so that its refusal can name the cause.</summary>
    private static readonly TimeSpan TokenRetention = TimeSpan.FromDays(30);

    public static long NextRevision(long last, DateTimeOffset now) => Math.Max(last + 1, now.ToUnixTimeMilliseconds());

    public static byte[] Hash(string secret) => SHA256.HashData(Encoding.UTF8.GetBytes(secret));

    public static bool Matches(byte[] hash, string secret) => CryptographicOperations.FixedTimeEquals(hash, Hash(secret));

    public static string StateOf(StoredToken token, DateTimeOffset now) =>
        token.IsRevoked ? "revoked" : token.Expires <= now ? "expired" : token.UsedBy.Length >= token.MaxUses ? "used up" : "valid";

    /// <summary>A node may repeat its join, because the first answer can be lost.</summary>
    public static string? ValidateToken(StoredToken? token, string secret, string kind, string node, DateTimeOffset now)
    {
        var problem = token is null || !Matches(token.Hash, secret) ? "this cluster does not know the token"
            : token.Kind != kind ? $"token {token.Id} is for {token.Kind}s, and not for {kind}s"
            : token.IsRevoked ? $"token {token.Id} was revoked"
            : token.Expires <= now ? $"token {token.Id} expired at {token.Expires:u}, and the silo's clock shows {now:u}"
            : token.UsedBy.Length >= token.MaxUses && !token.UsedBy.Contains(node) ? $"token {token.Id} is used up"
            : null;
        return problem is null ? null : $"{problem}; make a new one with 'mesos token create --kind={kind}'";
    }

    public static AccessState Add(AccessState state, StoredToken token, DateTimeOffset now) =>
        state with { Tokens = state.Tokens.RemoveAll(old => old.Expires + TokenRetention < now).Add(token) };

    public static AccessState Use(AccessState state, StoredToken token, string node) => token.MaxUses is null || token.UsedBy.Contains(node)
        ? state
        : state with { Tokens = state.Tokens.Replace(token, token with { UsedBy = token.UsedBy.Add(node) }) };

    public static AccessState Revoke(AccessState state, string? id) =>
        state.Tokens.FirstOrDefault(token => token.Id == id) is { IsRevoked: false } found
            ? state with { Tokens = state.Tokens.Replace(found, found with { IsRevoked = true }) }
            : state;

    /// <summary>The node's key is refused from now on.</summary>
    public static AccessState Bar(AccessState state, string node) =>
        state.RemovedNodes.Contains(node) ? state : state with { RemovedNodes = state.RemovedNodes.Add(node) };

    /// <summary>A silo's names include its aliases, so those need no comparison of their own.</summary>
    public static AccessState Announce(AccessState state, StoredSilo silo) =>
        state.Silos.Any(one => one.Address == silo.Address && one.Names.SequenceEqual(silo.Names))
            ? state
            : Move(state, silo.Address, silo);

    /// <summary>Replaces what the records say about a silo, which may have had another address.</summary>
    public static AccessState Move(AccessState state, string former, StoredSilo silo) =>
        state with { Silos = state.Silos.RemoveAll(one => one.Address == former || one.Address == silo.Address).Add(silo) };

    /// <summary>Where the silos are reached. Their own addresses come first, because they need no DNS.</summary>
    public static string MastersOf(AccessState state) =>
        string.Join(',', state.Silos.Select(silo => silo.Address).Union(state.Silos.SelectMany(silo => silo.Aliases)));

    public static string? ValidateUser(StoredUser user) => user switch
    {
        _ when user.UnixUsers.Prepend(user.Name).FirstOrDefault(name => !UserName().IsMatch(name)) is { } bad =>
            $"'{bad}' is not a valid name: use up to 64 letters, digits, dots, dashes, underscores and @",
        { Kind: StoredUser.Member } =>
            user is { Roles: [] } or { UnixUsers: [] } ? "a member needs --team, or else --roles and --unix_users" : null,
        { Kind: StoredUser.Operator or StoredUser.Reader } =>
            user is { Roles: [], UnixUsers: [] } ? null : "--roles and --unix_users are only for a member of a team",
        _ => $"'{user.Kind}' is not a kind of user: choose operator, member or reader",
    };

    /// <summary>Gives each name the one spelling under which it is compared and certified.</summary>
    public static string[] Normalize(params IEnumerable<string> names) =>
    [
        .. names.Select(name => name.TrimEnd('.').ToLowerInvariant()).Select(name =>
            IPAddress.TryParse(name, out var ip) ? $"{(ip.IsIPv4MappedToIPv6 ? ip.MapToIPv4() : new(ip.GetAddressBytes()))}" : name)
            .Distinct(),
    ];

    public static string? ValidateNames(string[] names) => names.Length is 0 or > MaxNames ? $"a machine needs 1 to {MaxNames} names"
        : Array.Find(names, name => !IsName(name)) is { } bad
            ? $"'{bad}' is not a host name or an address; give another --hostname"
            : null;

    public static bool IsName(string name) => IPAddress.IsValid(name) || HostName().IsMatch(name);

    /// <summary>Several programs may share a machine. So a name that another node has is certified only for that node's machine.</summary>
    public static string? ValidateClaim(string name, string source, AccessState state, StoredNode? holder) =>
        IsLoopback(name) ? IsLoopback(source) ? null : $"other machines cannot reach '{name}'; remove --ip or MESOS_IP, or change it"
        : state.Silos.Any(silo => silo.Names.Contains(name) && !IsOwnAddress(silo, source))
            ? $"'{name}' belongs to a silo, and this request came from {source}; give the agent its own --hostname and address"
        : holder?.Names.Contains(name) == true && holder.Source != source && !holder.Names.Contains(source) && name != source
            ? $"'{name}' belongs to node {holder.Id}; give another --hostname, or first run 'mesos node remove {holder.Id}'"
        : null;

    /// <summary>An alias may be the address of a NAT or a load balancer, from which other machines call too.</summary>
    private static bool IsOwnAddress(StoredSilo silo, string address) =>
        silo.Names.Contains(address) && !silo.Aliases.Any(alias => alias[..alias.LastIndexOf(':')].Trim('[', ']') == address);

    private static bool IsLoopback(string name) =>
        name == "localhost" || (IPAddress.TryParse(name, out var ip) && IPAddress.IsLoopback(ip));

    [GeneratedRegex(@"\A[A-Za-z0-9_][A-Za-z0-9_.@-]{0,63}\z")]
    private static partial Regex UserName();

    [GeneratedRegex(@"\A(?=.{1,253}\z)((?!-)[a-z0-9_-]{1,63}(?<!-)(\.|\z))+\z")]
    private static partial Regex HostName();
}
