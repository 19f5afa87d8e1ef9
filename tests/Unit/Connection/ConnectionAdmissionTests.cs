using MesosOrleans.Silo.Gateway;
using Xunit;

namespace MesosOrleans.Tests.Unit.Connection;

public sealed class ConnectionAdmissionTests
{
    private readonly Queue<Action> _pool = new();
    private readonly ConnectionAdmission _admission;

    public ConnectionAdmissionTests() => _admission = new() { Enqueue = _pool.Enqueue };

    [Fact]
    public async Task Each_pass_through_the_queue_admits_one_connection_and_the_newest_first()
    {
        var waiting = Enumerable.Range(0, 1000).Select(_ => _admission.Admit(CancellationToken.None)).ToList();
        while (waiting.Count > 0)
        {
            Assert.DoesNotContain(waiting, turn => turn.IsCompleted);
            Assert.Single(_pool);
            _pool.Dequeue()();
            Assert.True(await waiting[^1]);
            waiting.RemoveAt(waiting.Count - 1);
        }

        Assert.Empty(_pool);
    }

    [Fact]
    public async Task A_connection_that_was_closed_takes_no_turn()
    {
        using var closed = new CancellationTokenSource();
        var (older, gone) = (_admission.Admit(CancellationToken.None), _admission.Admit(closed.Token));
        await closed.CancelAsync();
        Assert.False(await gone);

        _pool.Dequeue()();

        Assert.True(await older);
    }

    [Fact]
    public async Task Admission_goes_on_after_all_who_waited_have_left()
    {
        Assert.False(await _admission.Admit(new CancellationToken(canceled: true)));
        _pool.Dequeue()();

        var next = _admission.Admit(CancellationToken.None);
        _pool.Dequeue()();

        Assert.True(await next);
    }
}
