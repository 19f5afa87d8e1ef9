using System.Collections.Immutable;

namespace MesosOrleans.Security;

/// <summary>The settings of single sign-on.</summary>
[GenerateSerializer, Immutable, Alias("mesos.StoredSignOn")]
internal sealed record StoredSignOn
{
    /// <summary>The time of the last change, in Unix milliseconds. Of two copies, the later one holds.</summary>
    [Id(0)]
    public long Revision { get; init; }

    /// <summary>Null while single sign-on is off.</summary>
    [Id(1)]
    public StoredProvider? Provider { get; init; }

    [Id(2)]
    public ImmutableArray<StoredGroup> Groups { get; init; } = [];
}

/// <summary>An OpenID Connect provider, and this cluster as its client.</summary>
/// <param name="Id">Is drawn anew for another issuer or client, which ends all earlier logins.</param>
/// <param name="Issuer">The issuer's URL, as the provider spells it.</param>
/// <param name="ClientId">The cluster's name at the provider.</param>
[GenerateSerializer, Immutable, Alias("mesos.StoredProvider")]
internal sealed record StoredProvider([property: Id(0)] string Id, [property: Id(1)] string Issuer, [property: Id(2)] string ClientId)
{
    /// <summary>The client's secret, sealed with a cluster key. Null for a public client.</summary>
    [Id(3)]
    public byte[]? SealedSecret { get; init; }

    /// <summary>The CAs of the provider's certificate, in PEM. Null means the system's.</summary>
    [Id(4)]
    public string? Authorities { get; init; }

    /// <summary>Where browsers reach the cluster. Null means whichever address they have used.</summary>
    [Id(5)]
    public string? Url { get; init; }

    /// <summary>Separated by spaces. Null means the usual ones.</summary>
    [Id(6)]
    public string? Scopes { get; init; }

    /// <summary>Null means the usual ones.</summary>
    [Id(7)]
    public string? NameClaim { get; init; }

    [Id(8)]
    public string GroupsClaim { get; init; } = SignOnClaims.Groups;

    [Id(9)]
    public TimeSpan LoginLifetime { get; init; } = TimeSpan.FromHours(12);
}

/// <summary>The rights that the members of a provider's group get.</summary>
[GenerateSerializer, Immutable, Alias("mesos.StoredGroup")]
internal sealed record StoredGroup(
    [property: Id(0)] string Name, [property: Id(1)] string Kind, [property: Id(2)] string[] Roles, [property: Id(3)] string[] UnixUsers);

/// <summary>A user's last login at the provider.</summary>
/// <param name="Issuer">The issuer that knows the user.</param>
/// <param name="Subject">The user's lasting ID at that issuer.</param>
/// <param name="Provider">The <see cref="StoredProvider.Id"/> of that time.</param>
/// <param name="Groups">Those of the user's groups that had rights at that time.</param>
/// <param name="Salt">Is part of the user's secret, and is drawn anew after a login has ended.</param>
/// <param name="Expires">When the secret stops working.</param>
[GenerateSerializer, Immutable, Alias("mesos.StoredLogin")]
internal sealed record StoredLogin(
    [property: Id(0)] string Issuer, [property: Id(1)] string Subject, [property: Id(2)] string Provider, [property: Id(3)] string[] Groups,
    [property: Id(4)] string Salt, [property: Id(5)] DateTimeOffset Expires);
