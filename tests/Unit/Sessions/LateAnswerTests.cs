using MesosOrleans.Sessions;
using Xunit;

namespace MesosOrleans.Tests.Unit.Sessions;

public sealed class LateAnswerTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly ArmedTime _time = new();
    private readonly TaskCompletionSource<int> _call = new();
    private readonly List<TaskCompletionSource> _behind = [];
    private readonly List<int> _behindAfter = [];
    private readonly Task<int> _answer;
    private int _overdue;
    private volatile bool _isWanted = true;

    public LateAnswerTests() => _answer = LateAnswer.Await(_call.Task, CallBehind, Overdue, Patience, _time);

    [Fact]
    public async Task An_answer_in_time_needs_no_other_call()
    {
        _call.SetResult(7);

        Assert.Equal(7, await _answer.Soon());
        Assert.Equal((0, 0), (_overdue, _behind.Count));
    }

    [Fact]
    public async Task A_failure_is_that_of_the_call()
    {
        _call.SetException(new InvalidOperationException());
        await Assert.ThrowsAsync<InvalidOperationException>(() => _answer.Soon());
    }

    [Fact]
    public async Task A_late_answer_counts_while_the_calls_behind_it_wait_too_and_those_get_rarer()
    {
        await Pass(rounds: 8);
        _call.SetResult(7);

        Assert.Equal(7, await _answer.Soon());
        Assert.Equal(8, _overdue);
        Assert.Equal([1, 3, 7], _behindAfter);
    }

    [Theory]
    [InlineData(0), InlineData(1)]
    public async Task It_is_lost_when_any_call_behind_it_is_answered_first(int answered)
    {
        await Pass(rounds: 3);
        _behind[answered].SetResult();

        Assert.Equal(LateAnswer.Grace, await _time.Pass());
        await Assert.ThrowsAsync<TimeoutException>(() => _answer);
    }

    [Fact]
    public async Task It_is_not_lost_when_its_answer_is_seen_a_moment_after_that_behind_it()
    {
        await Pass(rounds: 1);
        _behind[0].SetResult();
        await _time.Armed();
        _call.SetResult(7);

        Assert.Equal(7, await _answer.Soon());
    }

    [Fact]
    public async Task Nothing_is_sent_behind_a_call_that_nobody_waits_for()
    {
        _isWanted = false;
        await _time.Pass();

        Assert.Equal(LateAnswer.Grace, await _time.Pass());
        await Assert.ThrowsAsync<TimeoutException>(() => _answer);
        Assert.Empty(_behind);
    }

    /// <summary>Ends when the round after them has begun.</summary>
    private async Task Pass(int rounds)
    {
        for (var i = 0; i < rounds; i++)
        {
            Assert.Equal(Patience, await _time.Pass());
        }

        await _time.Armed();
    }

    private Task CallBehind()
    {
        _behindAfter.Add(_overdue);
        _behind.Add(new TaskCompletionSource());
        return _behind[^1].Task;
    }

    private bool Overdue()
    {
        _overdue++;
        return _isWanted;
    }
}
