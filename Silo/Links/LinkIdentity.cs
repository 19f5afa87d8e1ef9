using System.Net;
using System.Security.Cryptography.X509Certificates;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Links;

namespace MesosOrleans.Silo.Links;

/// <summary>Who is at the other end of one link: its address, its certificate, and the one login that it may make.</summary>
internal sealed class LinkIdentity(IPAddress? address, X509Certificate2? certificate, LinkAuthenticator authenticator, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly DateTimeOffset _expiresAt = certificate?.NotAfter.ToUniversalTime() ?? DateTimeOffset.MaxValue;
    private Authenticator? _exchange;
    private Credential? _shown;
    private long? _replacedAt;
    private X509Certificate2Collection? _checkedAuthorities;

    public IPAddress? Address => address;

    /// <summary>The ID of the certificate's key, or null without TLS.</summary>
    public string? Node { get; } = certificate is null ? null : Certificates.NodeId(certificate.PublicKey);

    /// <summary>Null until a login has succeeded.</summary>
    public string? Principal => Volatile.Read(ref _shown)?.Principal;

    public async Task<AuthenticationReply> ShowSecret(SecretLogin login)
    {
        if (certificate is null)
        {
            return new AuthenticationReply.Error("a secret may be shown only over TLS; use SCRAM");
        }

        var shown = new Credential(login.Principal, login.Secret);
        return Settle(await authenticator.Check(shown, address), shown);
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

        return Settle(await authenticator.Conclude(principal, reply, address), shown);
    }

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
            var sinceReplaced = _replacedAt is { } replacedAt ? time.GetElapsedTime(replacedAt) : TimeSpan.Zero;
            var state = LoginRule.Judge(shown, known, sinceReplaced);
            _replacedAt = state is LoginState.Replaced or LoginState.Ended ? _replacedAt ?? time.GetTimestamp() : null;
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
        if (reply is not AuthenticationReply.Completed)
        {
            return reply;
        }

        var isFirst = Interlocked.CompareExchange(ref _shown, shown, null) is null;
        return isFirst ? reply : new AuthenticationReply.Error("this link is already logged in");
    }
}
