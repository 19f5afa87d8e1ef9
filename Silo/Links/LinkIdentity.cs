using System.Net;
using System.Security.Cryptography.X509Certificates;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Links;

namespace MesosOrleans.Silo.Links;

/// <summary>Who is at the other end of one link: its address, its certificate, and the one login that it may make.</summary>
internal sealed class LinkIdentity(IPAddress? address, X509Certificate2? certificate, LinkAuthenticator authenticator, TimeProvider time)
{
    /// <summary>An agent therefore holds a token with at least ten minutes of the rotation's grace left.</summary>
    private static readonly TimeSpan TokenInterval = LoginRule.RotationGrace / 3;

    private readonly Lock _gate = new();
    private readonly long _openedAt = time.GetTimestamp();
    private readonly DateTimeOffset _expiresAt = certificate?.NotAfter.ToUniversalTime() ?? DateTimeOffset.MaxValue;
    private Authenticator? _exchange;
    private Credential? _shown;
    private DateTimeOffset? _replacedAt;
    private long _tokenGivenAt;
    private X509Certificate2Collection? _checkedAuthorities;

    public IPAddress? Address => address;

    /// <summary>The ID of the certificate's key, or null without TLS.</summary>
    public string? Node { get; } = certificate is null ? null : Certificates.NodeId(certificate.PublicKey);

    /// <summary>Null until a login has succeeded.</summary>
    public string? Principal => Volatile.Read(ref _shown)?.Principal;

    public TimeSpan Age => time.GetElapsedTime(_openedAt);

    /// <summary>Agents behind a load balancer share its address, but each may have a certificate of its own.</summary>
    private string Source => $"{address} {Node}";

    public async Task<AuthenticationReply> ShowSecret(SecretLogin login)
    {
        if (certificate is null)
        {
            return new AuthenticationReply.Error("a secret may be shown only over TLS; use SCRAM");
        }

        if (login.Principal.Length > ScramText.LengthMax)
        {
            return new AuthenticationReply.Error($"a principal has at most {ScramText.LengthMax} characters");
        }

        var shown = new Credential(login.Principal, login.Secret);
        return Settle(await authenticator.Check(shown, Source), shown);
    }

    public async Task<AuthenticationReply> Step(SaslLogin login)
    {
        AuthenticationReply reply;
        Authenticator exchange;
        lock (_gate)
        {
            exchange = login.Mechanism is null && _exchange is not null ? _exchange : authenticator.BeginExchange();
            _exchange = exchange;
            reply = login.Mechanism is { } mechanism ? exchange.Start(mechanism, login.Data) : exchange.Step(login.Data);
        }

        if (reply is not (AuthenticationReply.Completed or AuthenticationReply.Failed))
        {
            return reply;
        }

        // An exchange can be kept open until after its secret was replaced.
        var principal = exchange.Claimed!;
        var shown = exchange.ShownSecret;
        var known = authenticator.SecretsOf(principal);
        if (shown is null || (shown != known.Current && shown != known.Former))
        {
            reply = new AuthenticationReply.Failed();
        }

        return Settle(await authenticator.Conclude(principal, reply, Source), shown);
    }

    /// <summary>Logs in as one whose secret was replaced when the token was given.</summary>
    public bool Resume(string token)
    {
        if (authenticator.ReadResumeToken(token) is not { } login)
        {
            return false;
        }

        var unknownSecret = new Credential(login.Principal, Guid.NewGuid().ToString());
        if (LoginRule.Judge(unknownSecret, authenticator.SecretsOf(login.Principal), time.GetUtcNow() - login.At) == LoginState.Ended)
        {
            return false;
        }

        lock (_gate)
        {
            if (Interlocked.CompareExchange(ref _shown, unknownSecret, null) is not null)
            {
                return false;
            }

            _replacedAt = login.At;
            return true;
        }
    }

    /// <summary>Returns a new resume token if the last one is old. The caller has checked that the login is current.</summary>
    public SessionToken? RenewToken() => Principal is { } principal && time.GetElapsedTime(_tokenGivenAt) >= TokenInterval
        ? GiveToken(principal)
        : null;

    /// <summary>A link without a login is always current.</summary>
    public LoginState CheckLogin()
    {
        if (Volatile.Read(ref _shown) is not { } shown)
        {
            return LoginState.Current;
        }

        var known = authenticator.SecretsOf(shown.Principal);
        lock (_gate)
        {
            var now = time.GetUtcNow();
            var replacedAt = _replacedAt ?? now;
            var state = LoginRule.Judge(shown, known, now - replacedAt);
            _replacedAt = state is LoginState.Replaced or LoginState.Ended ? replacedAt : null;
            return state;
        }
    }

    /// <summary>Returns why the certificate no longer counts, or null. Its chain is built again only when the silo's CAs change.</summary>
    public string? CheckCertificate(TlsIdentity tls, X509Certificate2Collection authorities)
    {
        if (time.GetUtcNow() > _expiresAt)
        {
            return "its certificate has expired";
        }

        var haveChanged = _checkedAuthorities is not null && !ReferenceEquals(_checkedAuthorities, authorities);
        _checkedAuthorities = authorities;
        return haveChanged && !tls.IsSigned(certificate) ? "the CA of its certificate is no longer trusted" : null;
    }

    private AuthenticationReply Settle(AuthenticationReply reply, Credential? shown)
    {
        if (reply is not AuthenticationReply.Completed completed)
        {
            return reply;
        }

        if (Interlocked.CompareExchange(ref _shown, shown, null) is not null)
        {
            return new AuthenticationReply.Error("this link is already logged in");
        }

        return completed with { Session = GiveToken(shown!.Principal) };
    }

    private SessionToken? GiveToken(string principal)
    {
        _tokenGivenAt = time.GetTimestamp();
        return authenticator.GiveResumeToken(principal);
    }
}
