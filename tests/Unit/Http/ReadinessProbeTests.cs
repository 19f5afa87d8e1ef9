using MesosOrleans.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Http;

public sealed class ReadinessProbeTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Callers_share_one_check_in_each_interval()
    {
        var checks = 0;
        var probe = Probe(() => Task.FromResult<string?>($"check {++checks}"));

        Assert.Equal(("check 1", "check 1"), (await probe.GetProblem(), await probe.GetProblem()));
        _time.Advance(ReadinessProbe.Interval);
        Assert.Equal("check 2", await probe.GetProblem());
    }

    [Fact]
    public async Task A_check_that_hangs_is_reported_and_later_replaced()
    {
        var (started, never) = (new TaskCompletionSource(), new TaskCompletionSource<string?>());
        var probe = Probe(() => started.TrySetResult() ? never.Task : Task.FromResult<string?>(null));

        var first = probe.GetProblem();
        await started.Task;
        _time.Advance(ReadinessProbe.AnswerTimeout);
        Assert.Equal(("no answer", "no answer"), (await first, await probe.GetProblem()));

        _time.Advance(ReadinessProbe.AbandonTimeout);
        Assert.Null(await probe.GetProblem());
    }

    [Fact]
    public async Task Callers_do_not_see_the_exception() =>
        Assert.Equal("no answer", await Probe(() => throw new IOException("wrong password for mesos")).GetProblem());

    private ReadinessProbe Probe(Func<Task<string?>> check) => new(check, "no answer", _time, NullLogger.Instance);
}
