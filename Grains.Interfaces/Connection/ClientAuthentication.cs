using System.Security.Cryptography;
using MesosOrleans.Authentication;
using Microsoft.Extensions.Logging;

namespace MesosOrleans.Connection;

/// <summary>
/// Keeps one connection's session: shows the credential, puts the token that it was given on each call, and shows it again at half of the token's lifetime, or when a silo does not take the token (a token
/// ends with the cluster, and when the secret changes). Without a credential it does nothing.
/// </summary>
/// <param name="credential">Asked before each exchange: it may change.</param>
/// <param name="time">Times all that.</param>
/// <param name="log">Told what goes wrong.</param>
internal sealed partial class ClientAuthentication(Func<Credential>? credential, TimeProvider time, ILogger log) : IOutgoingGrainCallFilter, IAsyncDisposable
{
    internal const string NoCredential = "the masters require authentication, and no credential was given: use --credential=PATH";

    /// <summary>
    /// The timeout of each call of an exchange (rule 19.4). A busy gateway holds each of the three calls for 2 s, so a timeout for the
    /// whole exchange would let nobody log in.
    /// </summary>
    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The longest time that an exchange takes.</summary>
    private static readonly TimeSpan LoginWaitMax = 3 * StepTimeout;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>So long after a success a refusal is not the last word: a secret is changed here and at each master, one after the other.</summary>
    private static readonly TimeSpan ChangeMax = TimeSpan.FromMinutes(15);

    /// <summary>Between two tries meanwhile.</summary>
    internal static readonly TimeSpan ChangePause = TimeSpan.FromSeconds(3);

    private readonly CancellationTokenSource _end = new();
    private readonly SemaphoreSlim _doubted = new(0);
    private volatile string? _token;
    private volatile TaskCompletionSource? _renewal;
    private Credential? _accepted;
    private Task _keeping = Task.CompletedTask;

    /// <summary>Why the masters do not take the caller, for good: there is no credential, or it was refused. Null: they do, or may still.</summary>
    public string? Refusal { get; private set; } = credential is null ? NoCredential : null;

    /// <summary>Authenticates, and keeps doing so.</summary>
    /// <exception cref="NotAuthenticatedException">The masters refuse the credential.</exception>
    public async Task Begin(IGrainFactory grains, CancellationToken cancel)
    {
        if (credential is null)
        {
            return;
        }

        try
        {
            var lifetime = await Authenticate(grains, credential, cancel);
            _keeping = Task.Run(() => Keep(grains, lifetime), CancellationToken.None);
        }
        catch (NotAuthenticatedException e)
        {
            Refusal = e.Message;
            throw;
        }
    }

    /// <inheritdoc/>
    public async Task Invoke(IOutgoingGrainCallContext context)
    {
        // A call without a token would only be refused, which costs a silo more than taking it.
        if ((_token, Refusal) is (null, null) && _renewal is { } renewal
            && !context.TargetId.IsSystemTarget() && context.Grain is not IAuthenticatorGrain)
        {
            await renewal.Task.WaitAsync(LoginWaitMax, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (_token is not { } token)
        {
            await context.Invoke();
            return;
        }

        RequestContext.Set(SessionHeader.Name, token);
        try
        {
            await context.Invoke();
        }
        catch (NotAuthenticatedException) when (Interlocked.CompareExchange(ref _token, null, token) == token)
        {
            // Whoever made the call makes it again; meanwhile there will be another token.
            _renewal = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _doubted.Release();
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _keeping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
        _doubted.Dispose();
    }

    private async Task Keep(IGrainFactory grains, TimeSpan lifetime)
    {
        var (next, success) = (lifetime / 2, time.GetTimestamp());
        while (!_end.IsCancellationRequested)
        {
            using (var half = new CancellationTokenSource(next, time))
            using (var either = CancellationTokenSource.CreateLinkedTokenSource(half.Token, _end.Token))
            {
                await _doubted.WaitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            try
            {
                (next, success) = (await Renew(grains) / 2, time.GetTimestamp());
            }
            catch (NotAuthenticatedException e) when (time.GetElapsedTime(success) < ChangeMax)
            {
                LogAgain(log, e.Message);
                next = ChangePause;
            }
            catch (NotAuthenticatedException e)
            {
                Refusal = e.Message;
                LogRefused(log, e.Message);
                return;
            }
            finally
            {
                _renewal?.TrySetResult();
            }
        }
    }

    /// <summary>During a rotation, the file may have a secret that the silos do not know yet.</summary>
    private async Task<TimeSpan> Renew(IGrainFactory grains)
    {
        try
        {
            return await Authenticate(grains, credential!, _end.Token);
        }
        catch (NotAuthenticatedException e) when (_accepted is { } previous && previous != credential!())
        {
            LogPrevious(log, e.Message);
            return await Authenticate(grains, () => previous, _end.Token);
        }
    }

    private async Task<TimeSpan> Authenticate(IGrainFactory grains, Func<Credential> source, CancellationToken cancel)
    {
        while (true)
        {
            cancel.ThrowIfCancellationRequested();
            try
            {
                var session = await Exchange(grains, source(), cancel);
                _token = session?.Text;
                return session?.Lifetime ?? TimeSpan.FromMinutes(1);
            }
            catch (Exception e) when (e is not NotAuthenticatedException && !cancel.IsCancellationRequested)
            {
                LogAgain(log, e.Message);
            }

            await Task.Delay(Pause, time, cancel);
        }
    }

    private async Task<SessionToken?> Exchange(IGrainFactory grains, Credential shown, CancellationToken cancel)
    {
        var authenticator = grains.GetGrain<IAuthenticatorGrain>(Guid.NewGuid());
        var authenticatee = new Authenticatee(shown, RandomNumberGenerator.GetHexString(32, lowercase: true));
        var move = authenticatee.Start(await authenticator.Mechanisms().WaitAsync(StepTimeout, time, cancel));
        while (true)
        {
            switch (move)
            {
                case AuthenticateeMove.Start start:
                    move = authenticatee.Hear(await authenticator.Start(start.Mechanism, start.Data).WaitAsync(StepTimeout, time, cancel));
                    break;
                case AuthenticateeMove.Step step:
                    move = authenticatee.Hear(await authenticator.Step(step.Data).WaitAsync(StepTimeout, time, cancel));
                    break;
                case AuthenticateeMove.Authenticated done:
                    _accepted = shown;
                    return done.Session;
                case AuthenticateeMove.Refused:
                    throw new NotAuthenticatedException($"Master refused authentication of principal {shown.Principal}");
                case AuthenticateeMove.Error error:
                    throw new InvalidOperationException(error.Message);
            }
        }
    }

    [LoggerMessage(11, LogLevel.Warning, "Authentication did not finish, trying again: {Reason}")]
    private static partial void LogAgain(ILogger log, string reason);

    [LoggerMessage(13, LogLevel.Warning, "{Reason}; using the previous secret until the silos have the new one")]
    private static partial void LogPrevious(ILogger log, string reason);

    [LoggerMessage(12, LogLevel.Error, "{Reason}")]
    private static partial void LogRefused(ILogger log, string reason);
}
