using MesosOrleans.Silo.Gateway;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Connection;

public sealed class JoinBatchesTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource _closed = new();

    [Fact]
    public async Task Connections_wait_for_a_batch_only_while_many_are_open()
    {
        var batches = new JoinBatches(_time);
        var first = Enumerable.Range(0, JoinBatches.MinConnections).Select(_ => Open(batches)).ToList();
        Assert.All(first, connection => Assert.True(connection.Joined.IsCompleted));

        var later = Enumerable.Range(0, 100).Select(_ => Open(batches)).ToList();
        Assert.All(later, connection => Assert.False(connection.Joined.IsCompleted));
        _time.Advance((JoinBatches.MinConnections + 1) * JoinBatches.DelayPerConnection);
        await Task.WhenAll(later.Select(connection => connection.Joined));

        _closed.SetResult();
        await Task.WhenAll(first.Concat(later).Select(connection => connection.Ended));
        Assert.True(Open(batches).Joined.IsCompleted);
    }

    private (Task Joined, Task Ended) Open(JoinBatches batches)
    {
        var joined = new TaskCompletionSource();
        return (joined.Task, batches.Serve(() =>
        {
            joined.SetResult();
            return _closed.Task;
        }));
    }
}
