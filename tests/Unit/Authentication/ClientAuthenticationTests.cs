using System.Collections.Immutable;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Tests.Unit.Sessions;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MesosOrleans.Tests.Unit.Authentication;

/// <summary>How agents and schedulers (both by <see cref="ClientAuthentication"/>) keep a session when messages are lost, and when masters change.</summary>
public sealed class ClientAuthenticationTests
{
    private static readonly Credential Known = new("benh", "secret");
    private readonly ArmedTime _time = new();
    private readonly Masters _masters = new();

    [Theory, InlineData(nameof(IAuthenticatorGrain.Mechanisms)), InlineData(nameof(IAuthenticatorGrain.Start)), InlineData(nameof(IAuthenticatorGrain.Step))]
    public async Task Whatever_message_is_lost_the_exchange_begins_anew_after_five_seconds(string lost)
    {
        _masters.Lose(lost);
        await using var authentication = new ClientAuthentication(() => Known, _time, NullLogger.Instance);

        var beginning = authentication.Begin(_masters, CancellationToken.None);
        Assert.False(beginning.IsCompleted);
        _time.Advance(TimeSpan.FromSeconds(5));
        await Passes(beginning);

        Assert.Equal(2, _masters.Exchanges);
        Assert.Null(authentication.Refusal);
    }

    [Fact]
    public async Task A_login_succeeds_when_a_busy_gateway_holds_each_of_its_calls()
    {
        _masters.Delay = () => Task.Delay(Turnstile.WaitMax, _time);
        await using var authentication = new ClientAuthentication(() => Known, _time, NullLogger.Instance);

        var beginning = authentication.Begin(_masters, CancellationToken.None);
        await PassHeldCalls();
        await beginning.Soon();

        Assert.Equal(1, _masters.Exchanges);
    }

    [Fact]
    public async Task After_a_refusal_a_call_waits_for_the_new_login_even_at_a_busy_gateway()
    {
        await using var authentication = new ClientAuthentication(() => Known, _time, NullLogger.Instance);
        await authentication.Begin(_masters, CancellationToken.None);
        _masters.Delay = () => Task.Delay(Turnstile.WaitMax, _time);
        var (refused, next) = (new RecordedCall(new NotAuthenticatedException("restarted")), new RecordedCall());
        await Assert.ThrowsAsync<NotAuthenticatedException>(() => authentication.Invoke(refused));

        var calling = authentication.Invoke(next);
        await PassHeldCalls();
        await calling.Soon();

        Assert.Equal(("session 1", "session 2"), (refused.Token, next.Token));
    }

    [Fact]
    public async Task At_half_of_its_lifetime_a_session_is_followed_by_another()
    {
        await using var authentication = new ClientAuthentication(() => Known, _time, NullLogger.Instance);
        await authentication.Begin(_masters, CancellationToken.None);
        var renewed = _masters.Next();

        await PassesUntil(renewed);

        Assert.Equal(2, _masters.Authenticated);
    }

    [Fact]
    public async Task A_session_is_followed_by_one_for_the_credential_that_counts_then()
    {
        var credential = Known;
        await using var authentication = new ClientAuthentication(() => credential, _time, NullLogger.Instance);
        await authentication.Begin(_masters, CancellationToken.None);
        _masters.Principal = credential = Known with { Secret = "changed" };

        await PassesUntil(_masters.Success());

        Assert.Equal((2, 2), (_masters.Exchanges, _masters.Authenticated));
    }

    [Fact]
    public async Task The_previous_secret_renews_the_session_until_the_masters_know_the_new_one()
    {
        var credential = Known;
        await using var authentication = new ClientAuthentication(() => credential, _time, NullLogger.Instance);
        await authentication.Begin(_masters, CancellationToken.None);
        credential = Known with { Secret = "changed" };

        await PassesUntil(_masters.Success());

        Assert.Equal((3, 2), (_masters.Exchanges, _masters.Authenticated));
    }

    [Fact]
    public async Task A_secret_that_masters_refuse_while_it_is_changed_there_and_here_is_tried_until_they_take_it()
    {
        var credential = Known;
        await using var authentication = new ClientAuthentication(() => credential, _time, NullLogger.Instance);
        await authentication.Begin(_masters, CancellationToken.None);
        _masters.Principal = Known with { Secret = "changed" };
        var refused = _masters.Next();
        await Passes(TimeSpan.FromMinutes(5));
        await refused;
        Assert.Equal((2, 1), (_masters.Exchanges, _masters.Authenticated));

        credential = _masters.Principal;
        var taken = _masters.Success();
        await Passes(ClientAuthentication.ChangePause);
        await taken;

        Assert.Null(authentication.Refusal);
    }

    [Fact]
    public async Task A_secret_that_masters_go_on_refusing_for_ten_minutes_is_refused_for_good()
    {
        var credential = Known;
        await using var authentication = new ClientAuthentication(() => credential, _time, NullLogger.Instance);
        await authentication.Begin(_masters, CancellationToken.None);
        _masters.Principal = Known with { Secret = "changed" };
        var begin = _time.GetUtcNow();

        await PassesUntil(() => authentication.Refusal is not null);

        Assert.True(_time.GetUtcNow() - begin >= TimeSpan.FromMinutes(10));
        Assert.Equal("Master refused authentication of principal benh", authentication.Refusal);
    }

    [Fact]
    public async Task A_refused_credential_is_not_tried_again()
    {
        await using var authentication = new ClientAuthentication(() => Known with { Secret = "guess" }, _time, NullLogger.Instance);

        await Assert.ThrowsAsync<NotAuthenticatedException>(() => authentication.Begin(_masters, CancellationToken.None));

        Assert.Equal("Master refused authentication of principal benh", authentication.Refusal);
        Assert.Equal(1, _masters.Exchanges);
    }

    [Fact]
    public async Task A_second_exchange_of_a_principal_does_not_disturb_the_first()
    {
        await using var one = new ClientAuthentication(() => Known, _time, NullLogger.Instance);
        await using var other = new ClientAuthentication(() => Known, _time, NullLogger.Instance);
        var held = _masters.Hold();
        var first = one.Begin(_masters, CancellationToken.None);
        await other.Begin(_masters, CancellationToken.None);

        held.SetResult();
        await first;

        Assert.Equal(2, _masters.Authenticated);
    }

    private async Task PassHeldCalls()
    {
        for (var call = 0; call < 3; call++)
        {
            await Passes(Turnstile.WaitMax);
        }
    }

    /// <summary>The pause before the next attempt begins a moment after the time-out: time is moved until it is over.</summary>
    private async Task Passes(Task beginning) => await PassesUntil(beginning);

    private async Task PassesUntil(Task happening)
    {
        await PassesUntil(() => happening.IsCompleted);
        await happening;
    }

    private async Task PassesUntil(Func<bool> happened)
    {
        // On a busy machine, any number of moves can pass before the code under test gets a thread.
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(3));
        while (!happened())
        {
            Assert.False(patience.IsCancellationRequested, "time passes, and nothing happens");
            _time.Advance(TimeSpan.FromMilliseconds(100));
            await Task.Yield();
        }
    }

    /// <summary>As soon as somebody waits for exactly so long.</summary>
    private async Task Passes(TimeSpan wait)
    {
        while (await _time.Armed() != wait)
        {
        }

        _time.Advance(wait);
    }

    /// <summary>Masters that know one principal, as far as an exchange needs them.</summary>
    private sealed class Masters : IGrainFactory
    {
        private readonly ScramKeyring _keys = new(new byte[32]);
        private readonly TaskCompletionSource _never = new();
        private string? _lost;
        private TaskCompletionSource? _held;
        private TaskCompletionSource _next = new();
        private TaskCompletionSource _success = new();

        /// <summary>Whom they know.</summary>
        public Credential Principal { get; set; } = Known;

        public Func<Task> Delay { get; set; } = () => Task.CompletedTask;

        public int Exchanges { get; private set; }

        public int Authenticated { get; private set; }

        public void Lose(string message) => _lost = message;

        /// <summary>Holds the next exchange at its last message.</summary>
        public TaskCompletionSource Hold() => _held = new TaskCompletionSource();

        public Task Success() => (_success = new TaskCompletionSource()).Task;

        public Task Next() => (_next = new TaskCompletionSource()).Task;

        public TGrainInterface GetGrain<TGrainInterface>(Guid primaryKey, string? grainClassNamePrefix = null) where TGrainInterface : IGrainWithGuidKey
        {
            Exchanges++;
            (var held, _held) = (_held, null);
            return (TGrainInterface)(object)new Exchange(this, held?.Task ?? Task.CompletedTask);
        }

        public TGrainInterface GetGrain<TGrainInterface>(long primaryKey, string? grainClassNamePrefix = null) where TGrainInterface : IGrainWithIntegerKey =>
            throw new NotSupportedException();

        public TGrainInterface GetGrain<TGrainInterface>(string primaryKey, string? grainClassNamePrefix = null) where TGrainInterface : IGrainWithStringKey =>
            throw new NotSupportedException();

        public TGrainInterface GetGrain<TGrainInterface>(Guid primaryKey, string keyExtension, string? grainClassNamePrefix = null)
            where TGrainInterface : IGrainWithGuidCompoundKey => throw new NotSupportedException();

        public TGrainInterface GetGrain<TGrainInterface>(long primaryKey, string keyExtension, string? grainClassNamePrefix = null)
            where TGrainInterface : IGrainWithIntegerCompoundKey => throw new NotSupportedException();

        public TGrainObserverInterface CreateObjectReference<TGrainObserverInterface>(IGrainObserver obj) where TGrainObserverInterface : IGrainObserver =>
            throw new NotSupportedException();

        public void DeleteObjectReference<TGrainObserverInterface>(IGrainObserver obj) where TGrainObserverInterface : IGrainObserver =>
            throw new NotSupportedException();

        public IGrain GetGrain(Type grainInterfaceType, Guid grainPrimaryKey) => throw new NotSupportedException();

        public IGrain GetGrain(Type grainInterfaceType, long grainPrimaryKey) => throw new NotSupportedException();

        public IGrain GetGrain(Type grainInterfaceType, string grainPrimaryKey) => throw new NotSupportedException();

        public IGrain GetGrain(Type grainInterfaceType, Guid grainPrimaryKey, string keyExtension) => throw new NotSupportedException();

        public IGrain GetGrain(Type grainInterfaceType, long grainPrimaryKey, string keyExtension) => throw new NotSupportedException();

        public TGrainInterface GetGrain<TGrainInterface>(GrainId grainId) where TGrainInterface : IAddressable => throw new NotSupportedException();

        public IAddressable GetGrain(GrainId grainId) => throw new NotSupportedException();

        public IAddressable GetGrain(GrainId grainId, GrainInterfaceType interfaceType) => throw new NotSupportedException();

        public IAddressable GetGrain(Type interfaceType, IdSpan grainKey, string grainClassNamePrefix) => throw new NotSupportedException();

        public IAddressable GetGrain(Type interfaceType, IdSpan grainKey) => throw new NotSupportedException();

        private Task Reaches(string message)
        {
            if (_lost != message)
            {
                return Delay();
            }

            _lost = null;
            return _never.Task;
        }

        private sealed class Exchange(Masters masters, Task held) : IAuthenticatorGrain
        {
            private readonly Authenticator _authenticator = new(principal => principal == masters.Principal.Principal ? masters.Principal : null, masters._keys, "server", "host");

            public async Task<ImmutableArray<string>> Mechanisms()
            {
                await masters.Reaches(nameof(Mechanisms));
                return Authenticator.Mechanisms;
            }

            public async Task<AuthenticationReply> Start(string mechanism, ImmutableArray<byte> data)
            {
                await masters.Reaches(nameof(Start));
                return _authenticator.Start(mechanism, data);
            }

            public async Task<AuthenticationReply> Step(ImmutableArray<byte> data)
            {
                await held;
                var reply = _authenticator.Step(data);
                masters.Authenticated += reply is AuthenticationReply.Completed ? 1 : 0;
                await masters.Reaches(nameof(Step));
                masters._next.TrySetResult();
                if (reply is AuthenticationReply.Completed)
                {
                    masters._success.TrySetResult();
                }

                return reply is AuthenticationReply.Completed completed
                    ? completed with { Session = new SessionToken($"session {masters.Authenticated}", TimeSpan.FromMinutes(10)) }
                    : reply;
            }
        }
    }
}
