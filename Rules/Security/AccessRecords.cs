using System.Collections.Immutable;

namespace MesosOrleans.Security;

/// <summary>
/// Who may enter a cluster from <c>mesos init</c>. Nothing in it gives access without the cluster key. Each silo also keeps a copy on its
/// disk, so it can check logins before the registry answers.
/// </summary>
[GenerateSerializer, Immutable, Alias("mesos.AccessState")]
internal sealed record AccessState
{
    /// <summary>The time of the last change, in Unix milliseconds. After a restore, the record and the copies are merged.</summary>
    [Id(0)]
    public long Revision { get; init; }

    /// <summary>The trusted CAs, oldest first. There are two during a change.</summary>
    [Id(1)]
    public ImmutableArray<StoredAuthority> Authorities { get; init; } = [];

    /// <summary>The index of the CA that signs.</summary>
    [Id(2)]
    public int Signer { get; init; }

    [Id(3)]
    public ImmutableArray<StoredUser> Users { get; init; } = [];

    [Id(4)]
    public ImmutableArray<StoredToken> Tokens { get; init; } = [];

    [Id(5)]
    public ImmutableArray<StoredSilo> Silos { get; init; } = [];

    /// <summary>An agent is let in unless it is listed here, so one that a restored backup lacks keeps its tasks (invariant 8).</summary>
    [Id(6)]
    public ImmutableArray<string> RemovedNodes { get; init; } = [];

    /// <summary>The salts of removed users, so that no older copy brings one back, and <see cref="SignOnRules.TombstoneOf"/>.</summary>
    [Id(7)]
    public ImmutableArray<string> RemovedUsers { get; init; } = [];

    /// <summary>Counts the steps of all changes of the CA and of the cluster key, which seals the CA's key.</summary>
    [Id(8)]
    public int AuthorityStep { get; init; }

    /// <summary>Null while the cluster has the key of <c>mesos init</c>.</summary>
    [Id(9)]
    public StoredKeys? Keys { get; init; }

    [Id(10)]
    public StoredSignOn? SignOn { get; init; }

    /// <summary>Set only in the registry, whose record lacks the removals of the <see cref="RemovalArchive"/>.</summary>
    [Id(11)]
    public string? LastRemovalPage { get; init; }

    [Id(12)]
    public ImmutableArray<StoredTeam> Teams { get => field.IsDefault ? [] : field; init; }

    /// <summary>One for each Unix user that a member or a team has ever had, because its work and files outlast them.</summary>
    [Id(13)]
    public ImmutableArray<Protocol.TeamIdentity> Identities { get => field.IsDefault ? [] : field; init; }
}

/// <summary>The IDs of cluster keys.</summary>
/// <param name="First">The key of <c>mesos init</c>, under whose ID the registry keeps the access records.</param>
/// <param name="Active">The key that seals, and from which new secrets are derived.</param>
/// <param name="Former">The key whose secrets still work during a change.</param>
[GenerateSerializer, Immutable, Alias("mesos.StoredKeys")]
internal sealed record StoredKeys([property: Id(0)] string First, [property: Id(1)] string Active, [property: Id(2)] string? Former);

[GenerateSerializer, Immutable, Alias("mesos.StoredAuthority")]
internal sealed record StoredAuthority([property: Id(0)] string Certificate, [property: Id(1)] byte[] SealedKey);

/// <summary>The user's secret is derived from the cluster key and the salt.</summary>
[GenerateSerializer, Immutable, Alias("mesos.StoredUser")]
internal sealed record StoredUser(
    [property: Id(0)] string Name, [property: Id(1)] string Kind, [property: Id(2)] string Salt, [property: Id(3)] string[] Roles,
    [property: Id(4)] string[] UnixUsers)
{
    public const string Operator = "operator", Member = "member", Reader = "reader";

    /// <summary>The stored kind of a user of single sign-on, whose rights follow from its groups.</summary>
    public const string None = "none";

    /// <summary>The time of the user's last update, in Unix milliseconds. Of two copies, the later one holds.</summary>
    [Id(5)]
    public long Revision { get; init; }

    /// <summary>What <see cref="StoredKeys.Active"/> was when the user got its secret.</summary>
    [Id(6)]
    public string? Key { get; init; }

    /// <summary>Null for a local user.</summary>
    [Id(7)]
    public StoredLogin? Login { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.StoredToken")]
internal sealed record StoredToken(
    [property: Id(0)] string Id, [property: Id(1)] string Kind, [property: Id(2)] byte[] Hash, [property: Id(3)] DateTimeOffset Expires,
    [property: Id(4)] int? MaxUses)
{
    /// <summary>The nodes that have joined, if their number is limited.</summary>
    [Id(5)]
    public ImmutableArray<string> UsedBy { get; init; } = [];

    [Id(6)]
    public bool IsRevoked { get; init; }

    /// <summary>Makes the nodes that join with it ephemeral.</summary>
    [Id(7)]
    public TimeSpan? RetireAfter { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.StoredSilo")]
internal sealed record StoredSilo([property: Id(0)] string Address, [property: Id(1)] string[] Names)
{
    /// <summary>Further <c>HOST:PORT</c> at which it is reached. Their hosts are among its names.</summary>
    [Id(2)]
    public string[] Aliases { get => field ?? []; init; }
}

/// <summary>An agent that has joined.</summary>
/// <param name="Id">Follows from its key.</param>
/// <param name="Names">The names and addresses in its certificate.</param>
/// <param name="Source">The address that it last called from.</param>
/// <param name="Token">The token that it joined with, if that is known.</param>
/// <param name="Expires">When its newest certificate ends.</param>
/// <param name="Trusts">The fingerprints of the CAs that it has reported.</param>
/// <param name="Issuer">The name of the CA of the certificate that it has reported.</param>
[GenerateSerializer, Immutable, Alias("mesos.StoredNode")]
internal sealed record StoredNode(
    [property: Id(0)] string Id, [property: Id(1)] string[] Names, [property: Id(2)] string Source, [property: Id(3)] string? Token,
    [property: Id(4)] DateTimeOffset Expires, [property: Id(5)] string[] Trusts, [property: Id(6)] string Issuer)
{
    /// <summary>The absence after which an ephemeral node retires by itself. Null for any other.</summary>
    [Id(7)]
    public TimeSpan? RetireAfter { get; init; }

    /// <summary>What <see cref="StoredKeys.Active"/> was when the agent last showed a secret of it.</summary>
    [Id(8)]
    public string? Key { get; init; }
}

/// <summary>Removed nodes and users that have left the access record. A page is written once, and never changes.</summary>
[GenerateSerializer, Immutable, Alias("mesos.RemovalPage")]
internal sealed record RemovalPage([property: Id(0)] ImmutableArray<string> Nodes, [property: Id(1)] ImmutableArray<string> Users);

/// <summary>A team. Its name is its role, and its members are the users who have that role and its Unix user.</summary>
/// <param name="Name">A top-level role.</param>
/// <param name="UnixUser">Whom its work runs as.</param>
/// <param name="Revision">The time of its last change, in Unix milliseconds. Of two copies, the later one holds.</param>
/// <param name="IsRemoved">The record stays, so that no older copy brings the team back.</param>
[GenerateSerializer, Immutable, Alias("mesos.StoredTeam")]
internal sealed record StoredTeam(
    [property: Id(0)] string Name, [property: Id(1)] string UnixUser, [property: Id(2)] long Revision, [property: Id(3)] bool IsRemoved)
{
    public bool Includes(string[] roles, string[] unixUsers) => roles.Contains(Name) && unixUsers.Contains(UnixUser);
}
