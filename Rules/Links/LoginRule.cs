using MesosOrleans.Authentication;

namespace MesosOrleans.Links;

internal enum LoginState
{
    Current,

    /// <summary>The secret is the one before the current cluster key, and still has all its rights.</summary>
    Former,

    /// <summary>The secret has changed in <c>--credentials</c>. The agent may go on working, but no new agent is admitted.</summary>
    Replaced,

    /// <summary>The link must close.</summary>
    Ended,
}

/// <summary>What a silo knows of one principal now.</summary>
internal readonly record struct KnownSecrets(Credential? Current, Credential? Former, bool IsInFile);

/// <summary>Decides whether the secret that was shown on a link still counts.</summary>
internal static class LoginRule
{
    /// <summary>An operator has so long to bring a changed secret to the agents.</summary>
    public static readonly TimeSpan RotationGrace = TimeSpan.FromMinutes(15);

    public static LoginState Judge(Credential shown, KnownSecrets known, TimeSpan sinceReplaced)
    {
        if (known.Current is null)
        {
            return LoginState.Ended;
        }

        if (shown == known.Current)
        {
            return LoginState.Current;
        }

        if (shown == known.Former)
        {
            return LoginState.Former;
        }

        return known.IsInFile && sinceReplaced < RotationGrace ? LoginState.Replaced : LoginState.Ended;
    }
}
