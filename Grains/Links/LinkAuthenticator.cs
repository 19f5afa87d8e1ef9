using MesosOrleans.Authentication;
using MesosOrleans.Metrics;

namespace MesosOrleans.Links;

/// <summary>Checks the logins on a silo's links. Failures count for their source, so guesses from elsewhere keep no agent out.</summary>
internal sealed class LinkAuthenticator(
    AuthenticationService authentication, CredentialsSource credentials, MasterInstruments instruments, TimeProvider time)
{
    private readonly FailedAttempts _attempts = new();

    public Authenticator BeginExchange() => authentication.BeginForSession();

    /// <summary>Only a login of <c>--credentials</c> needs one. A joined agent's former secret lasts until it has the new one.</summary>
    public SessionToken? GiveResumeToken(string principal) =>
        credentials.IsInFile(principal) ? authentication.GiveResumeToken(principal) : null;

    public Login? ReadResumeToken(string token) => authentication.ReadResumeToken(token);

    public KnownSecrets SecretsOf(string principal) =>
        new(credentials.Find(principal), credentials.FindFormer(principal), credentials.IsInFile(principal));

    /// <summary>Checks a secret that was shown over TLS.</summary>
    public Task<AuthenticationReply> Check(Credential shown, string source)
    {
        instruments.Authenticate.Add(1);
        var known = SecretsOf(shown.Principal);
        var isCurrent = ShownSecrets.Matches(shown, known.Current);
        var isFormer = ShownSecrets.Matches(shown, known.Former);
        AuthenticationReply reply = isCurrent || isFormer ? new AuthenticationReply.Completed([], null) : new AuthenticationReply.Failed();
        return Conclude(shown.Principal, reply, source);
    }

    /// <summary>Counts the end of a login, and slows down or silences the answers to whoever guesses.</summary>
    public async Task<AuthenticationReply> Conclude(string principal, AuthenticationReply reply, string source)
    {
        var who = $"{source} {principal}";
        var now = time.GetUtcNow();
        TimeSpan delay;
        lock (_attempts)
        {
            if (!_attempts.Judges(who, now))
            {
                instruments.AuthenticationFailures.Add(1);
                return new AuthenticationReply.Error("this principal has had too many failed logins; try again in a minute");
            }

            if (reply is AuthenticationReply.Completed)
            {
                _attempts.Succeeded(who);
                authentication.LogSuccess(principal);
                return reply;
            }

            _attempts.Failed(who, now);
            delay = _attempts.DelayOf(who, now);
        }

        authentication.Count(principal);
        await Task.Delay(delay, time);
        return reply;
    }
}
