using MesosOrleans.Authentication;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Scheduling;

/// <summary>How a framework comes by its ID while the registrar fails over.</summary>
public sealed class NewFrameworkTests
{
    private static readonly FrameworkId Id = new("f");

    private readonly FakeTimeProvider _time = new() { AutoAdvanceAmount = TimeSpan.FromSeconds(1) };
    private int _asked;

    [Theory]
    [InlineData(true, 30)]
    [InlineData(false, 3)]
    public async Task A_registrar_that_moves_is_asked_again(bool waits, int failures)
    {
        Assert.Equal(Id, await Draw(failures, new InvalidOperationException("it is moving"), waits));
        Assert.Equal(failures + 1, _asked);
    }

    [Fact]
    public async Task Who_does_not_want_to_wait_hears_the_reason_when_a_failover_would_be_over()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => Draw(failures: int.MaxValue, new InvalidOperationException("no quorum"), waits: false));

        Assert.Equal("no quorum", failure.Message);
        Assert.InRange(_asked, 2, 20);
    }

    [Fact]
    public async Task A_call_that_was_lost_with_a_silo_is_made_again_however_late_it_times_out()
    {
        var lost = new TaskCompletionSource<FrameworkId>();
        var drawing = NewFramework.Draw(() => _asked++ == 0 ? lost.Task : Task.FromResult(Id), waits: false, _time, TestContext.Current.CancellationToken);
        _time.Advance(TimeSpan.FromMinutes(1));
        lost.SetException(new TimeoutException("no answer"));

        Assert.Equal(Id, await AsTimeGoes(drawing));
    }

    [Fact]
    public async Task Who_may_not_is_told_at_once()
    {
        await Assert.ThrowsAsync<NotAuthorizedException>(() => Draw(failures: 1, new NotAuthorizedException("too many frameworks"), waits: true));
        await Assert.ThrowsAsync<NotAuthenticatedException>(() => Draw(failures: 2, new NotAuthenticatedException("nobody"), waits: true));
        Assert.Equal(2, _asked);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("Role 'nobody' is not valid")]
    public async Task An_early_ID_that_the_masters_know_needs_no_further_question(string? refusal)
    {
        Assert.Null(await Replacement(Task.FromResult(refusal), recorded: "other"));
        Assert.Equal(0, _asked);
    }

    [Theory]
    [InlineData("f")]
    [InlineData("other")]
    public async Task Who_is_refused_for_an_unknown_ID_subscribes_anew_with_the_one_on_record(string recorded) =>
        Assert.Equal(new FrameworkId(recorded), await Replacement(Task.FromResult<string?>(SubscribeAnswer.Removed), recorded));

    [Theory]
    [InlineData("f", null)]
    [InlineData("other", "other")]
    public async Task A_subscription_without_an_answer_goes_on_if_its_ID_is_on_record(string recorded, string? replacement)
    {
        var asking = Replacement(new TaskCompletionSource<string?>().Task, recorded);
        _time.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal(replacement, (await asking)?.Value);
        Assert.Equal(1, _asked);
    }

    [Fact]
    public async Task Who_stops_waiting_gets_no_ID_that_may_be_lost() => await Assert.ThrowsAnyAsync<OperationCanceledException>(
        () => NewFramework.Replacement(Id, new TaskCompletionSource<string?>().Task, () => new TaskCompletionSource<FrameworkId>().Task, _time, new CancellationToken(true)));

    private Task<FrameworkId?> Replacement(Task<string?> answer, string recorded) => NewFramework.Replacement(
        Id,
        answer,
        () =>
        {
            _asked++;
            return Task.FromResult(new FrameworkId(recorded));
        },
        _time,
        TestContext.Current.CancellationToken);

    private Task<FrameworkId> Draw(int failures, Exception failure, bool waits) =>
        AsTimeGoes(NewFramework.Draw(() => _asked++ < failures ? Task.FromException<FrameworkId>(failure) : Task.FromResult(Id), waits, _time, TestContext.Current.CancellationToken));

    private async Task<FrameworkId> AsTimeGoes(Task<FrameworkId> drawing)
    {
        while (!drawing.IsCompleted)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        return await drawing;
    }
}
