using MesosOrleans.Sessions;
using Xunit;

namespace MesosOrleans.Tests.Unit.Sessions;

public sealed partial class OutboxTests
{
    [Fact]
    public async Task Repeats_are_left_out_from_a_batch_that_is_not_taken_until_nothing_waits()
    {
        var outbox = WithoutRepeats();
        outbox.Add(0);
        (await Sent()).Answer.SetResult(Receipt.Busy);
        var pause = await _time.Armed();
        Array.ForEach([1, 1, 2, 1], outbox.Add);
        _time.Advance(pause);
        var (batch, answer) = await Sent();
        Assert.Equal([0, 1, 2], batch.Items);

        outbox.Add(3);
        answer.SetResult(Receipt.Taken);
        (_, answer) = await Sent();
        Array.ForEach([1, 3], outbox.Add);
        answer.SetResult(Receipt.Taken);
        (batch, answer) = await Sent();
        Assert.Equal([1], batch.Items);

        answer.SetResult(Receipt.Taken);
        await outbox.Flush().Soon();
        Array.ForEach([1, 1], outbox.Add);
        Assert.Equal(2, outbox.Count);
    }

    [Fact]
    public void Repeats_are_left_out_once_more_than_a_batch_waits()
    {
        var outbox = WithoutRepeats();
        Array.ForEach(new int[3 * Outbox<int>.BatchSizeMax], outbox.Add);

        Assert.Equal(Outbox<int>.BatchSizeMax + 1, outbox.Count);
    }

    private Outbox<int> WithoutRepeats() => new(Send, _ => { }, _time) { MakeRepeats = () => new RepeatedNumbers() };

    private sealed class RepeatedNumbers : Repeats<int>
    {
        protected override bool HasSubject(int item, out int subject)
        {
            subject = item;
            return true;
        }

        protected override IEnumerable<int> RenewedBy(int item) => [];
    }
}
