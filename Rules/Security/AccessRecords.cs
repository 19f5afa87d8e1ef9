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

    /// <summary>The salts of removed users, so that no older copy brings one back.</summary>
    [Id(7)]
    public ImmutableArray<string> RemovedUsers { get; init; } = [];

    /// <summary>Counts the steps of all changes of the CA.</summary>
    [Id(8)]
    public int AuthorityStep { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.StoredAuthority")]
internal sealed record StoredAuthority([property: Id(0)] string Certificate, [property: Id(1)] byte[] SealedKey);

/// <summary>The user's secret is derived from the cluster key and the salt.</summary>
[GenerateSerializer, Immutable, Alias("mesos.StoredUser")]
internal sealed record StoredUser(
    [property: Id(0)] string Name, [property: Id(1)] string Kind, [property: Id(2)] string Salt, [property: Id(3)] string[] Roles,
    [property: Id(4)] string[] UnixUsers)
{
    public const string Operator = "operator", Member = "member", Reader = "reader";

    /// <summary>The time of the user's last update, in Unix milliseconds. Of two copies, the later one holds.</summary>
    [Id(5)]
    public long Revision { get; init; }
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
}
