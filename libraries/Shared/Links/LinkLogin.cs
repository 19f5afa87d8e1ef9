using System.Security.Cryptography;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using Microsoft.Extensions.Logging;

namespace MesosOrleans.Links;

/// <summary>Logs an agent in on each of its links. A login lasts as long as its link, so it needs no token and no renewal.</summary>
internal sealed partial class LinkLogin(Func<Credential>? credential, bool isTls, TimeProvider time, ILogger log)
{
    /// <summary>So long a refusal is not the last word, because a secret is changed here and at each silo in turn.</summary>
    private static readonly TimeSpan RotationMax = TimeSpan.FromMinutes(15);

    private Credential? _accepted;
    private long? _refusedSince;

    /// <inheritdoc cref="MasterConnection.Refusal"/>
    public string? Refusal { get; private set; } = credential is null ? ClientAuthentication.NoCredential : null;

    /// <summary>True if the agent now has another secret than the one that was last accepted.</summary>
    public bool HasNewSecret => credential?.Invoke() != _accepted;

    /// <exception cref="NotAuthenticatedException">The silo refuses the credential.</exception>
    public async Task LogIn(LinkChannel channel)
    {
        if (credential is null)
        {
            return;
        }

        var current = credential();
        var refusal = $"Master refused authentication of principal {current.Principal}";
        if (await Show(channel, current))
        {
            Accept(current);
            return;
        }

        // During a rotation, the file may have a secret that the silos do not know yet.
        if (_accepted is { } previous && previous != current && await Show(channel, previous))
        {
            LogPrevious(log, refusal);
            Accept(previous);
            return;
        }

        _refusedSince ??= time.GetTimestamp();
        if (time.GetElapsedTime(_refusedSince.Value) >= RotationMax)
        {
            Refusal = refusal;
        }

        throw new NotAuthenticatedException(refusal);
    }

    private static async Task<bool> Prove(LinkChannel channel, Credential shown)
    {
        var authenticatee = new Authenticatee(shown, RandomNumberGenerator.GetHexString(32, lowercase: true));
        var move = authenticatee.Start([ScramSha256.Name]);
        while (true)
        {
            switch (move)
            {
                case AuthenticateeMove.Start start:
                    move = authenticatee.Hear(await channel.Call(LinkProtocol.Sasl, new(start.Mechanism, start.Data)));
                    break;
                case AuthenticateeMove.Step step:
                    move = authenticatee.Hear(await channel.Call(LinkProtocol.Sasl, new(Mechanism: null, step.Data)));
                    break;
                case AuthenticateeMove.Error error:
                    throw new LinkException(error.Message);
                default:
                    return move is AuthenticateeMove.Authenticated;
            }
        }
    }

    /// <summary>TLS has proved that the other side is a silo, so SCRAM would only cost it two key derivations.</summary>
    private async Task<bool> Show(LinkChannel channel, Credential shown)
    {
        if (!isTls)
        {
            return await Prove(channel, shown);
        }

        var reply = await channel.Call(LinkProtocol.ShowSecret, new(shown.Principal, shown.Secret));
        if (reply is AuthenticationReply.Error error)
        {
            throw new LinkException(error.Message);
        }

        return reply is AuthenticationReply.Completed;
    }

    private void Accept(Credential shown)
    {
        _accepted = shown;
        _refusedSince = null;
        Refusal = null;
    }

    [LoggerMessage(7700, LogLevel.Warning, "{Reason}; using the previous secret until the silos have the new one")]
    private static partial void LogPrevious(ILogger log, string reason);
}
