using System.Text.Json.Serialization;
using MesosOrleans.Authentication;

namespace MesosOrleans.Api;

/// <summary>The answer of <c>/master/ca</c>: the trusted CAs in PEM, and the silos' addresses with commas.</summary>
internal sealed record TrustAnswer([property: JsonRequired] string Authorities, [property: JsonRequired] string Masters);

/// <summary>Joins with a token, or renews with the agent's own login. The request only proves that the sender has the key.</summary>
internal sealed record JoinRequest(
    string Kind, Credential Login, string SigningRequest, string[] Names, string? Certificate = null, string[]? Trusts = null)
{
    /// <summary>The cluster of which a joining agent has tasks, volumes or reservations, or null.</summary>
    public string? ClusterId { get; init; }

    /// <summary>The ID under which it has them. It counts only without <see cref="ClusterId"/>, which 0.3.0 did not store.</summary>
    public string? RunningAs { get; init; }
}

/// <summary>
/// An agent gets a certificate and a login. A silo gets the cluster's key, access records and shared flags. Both get
/// <c>EnforceLimits</c> if the answering silo has that flag.
/// </summary>
internal sealed record JoinAnswer(
    [property: JsonRequired] TrustAnswer Trust, string? Certificate = null, Credential? Login = null, double CheckSeconds = 0,
    string? ClusterKey = null, string? Access = null, Dictionary<string, string>? Settings = null, bool? EnforceLimits = null,
    bool? IsEphemeral = null);

internal sealed record TokenRequest(
    string Kind = JoinToken.Agent, double? TtlSeconds = null, int? Uses = null, double? RetireAfterSeconds = null);

internal sealed record TokenAnswer(
    string Id, string Kind, DateTimeOffset Expires, int? UsesLeft, string State, string? Token = null, double? RetireAfterSeconds = null);

internal sealed record UserRequest(string Name, string Kind, string[]? Roles = null, string[]? UnixUsers = null, string? Team = null);

/// <summary>A field that is left out stays as it is.</summary>
internal sealed record UserChange(
    string? Kind = null, string[]? Roles = null, string[]? UnixUsers = null, bool NewSecret = false, string? Team = null);

/// <summary>Only a user of single sign-on has <c>LoginExpires</c>.</summary>
internal sealed record UserAnswer(
    string Name, string Kind, string[] Roles, string[] UnixUsers, string? Secret = null, string? Code = null,
    DateTimeOffset? LoginExpires = null);

/// <summary>A field that is left out stays as it is, and an empty one takes its default.</summary>
internal sealed record SignOnChange(
    string? Issuer = null, string? ClientId = null, string? ClientSecret = null, string? ProviderCa = null, string? Url = null,
    string? Scopes = null, string? NameClaim = null, string? GroupsClaim = null, double? LoginLifetimeSeconds = null);

/// <summary>The provider is null while single sign-on is off.</summary>
internal sealed record SignOnAnswer(ProviderAnswer? Provider, UserAnswer[] Groups);

internal sealed record ProviderAnswer(
    string Issuer, string ClientId, bool HasClientSecret, bool HasProviderCa, string? Url, string? Scopes, string? NameClaim,
    string GroupsClaim, double LoginLifetimeSeconds, string[] RedirectUris);

internal sealed record NodeAnswer(string Id, string Kind, string[] Names, DateTimeOffset? Expires)
{
    public string? State { get; init; }

    public DateTimeOffset? LastContact { get; init; }

    public string? Version { get; init; }

    /// <summary>How far its clock is ahead of the silos'.</summary>
    public double? ClockOffsetSeconds { get; init; }

    /// <summary>Set for an ephemeral node.</summary>
    public double? RetireAfterSeconds { get; init; }

    /// <summary>The agents that a retirement must drain. This and the next three fields are only in the answer about one node.</summary>
    public string[]? ConnectedAgents { get; init; }

    /// <summary>Whether one of its agents is connected, or does not count as lost yet.</summary>
    public bool? MayRunTasks { get; init; }

    /// <summary>Why it cannot be retired.</summary>
    public string? VolumeProblem { get; init; }

    /// <summary>The valid token that its removal would revoke.</summary>
    public string? RemovalRevokes { get; init; }
}

internal sealed record AuthorityAnswer(string Fingerprint, DateTimeOffset Expires, string State);

/// <summary>The IDs of the cluster key and, during its change, of the former one, with those who still need that.</summary>
internal sealed record ClusterKeyAnswer(string Id, string? Former, string[] Lagging);

internal sealed record ClientCertificate(string Pem);

internal sealed record SecretRequest(byte[] Value);

/// <summary>Secrets that are stored all together or not at all.</summary>
internal sealed record SecretBatch(NamedSecret[] Entries);

internal sealed record NamedSecret(string Name, byte[] Value, string? Role = null);

internal sealed record SecretAnswer(string Name, string Role, DateTimeOffset Version, string[] Services, string[] Jobs, string? Problem)
{
    /// <summary>The services whose backups use it.</summary>
    public string[]? Backups { get; init; }

    /// <summary>Those of them whose repositories have it as their password.</summary>
    public string[]? Unlocks { get; init; }
}

internal sealed record AuditAnswer(
    long Number, DateTimeOffset At, string? Principal, string Source, string Action, string Target, string Result);

internal sealed record MessageAnswer(string Message);
