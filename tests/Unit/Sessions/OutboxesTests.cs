using MesosOrleans.Sessions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Sessions;

[Trait("Invariant", "7 no silent loss of input")]
public sealed class OutboxesTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly Turns _grain = new();
    private readonly List<Batch<int>> _sent = [];
    private readonly Outboxes<string, int> _outboxes;
    private Receipt _answer = Receipt.Taken;

    public OutboxesTests() => _outboxes = new(_ => new Outbox<int>(Send, _ => { }, _time));

    [Fact]
    public void An_outbox_is_given_up_when_all_is_answered_and_the_next_goes_on_with_its_stream()
    {
        _grain.Run(() => _outboxes.To("a").Add(7));
        Assert.Null(_outboxes.Find("a"));
        Assert.Equal(["a"], _outboxes.Receivers);

        _grain.Run(() => _outboxes.To("a").Add(8));

        Assert.Equal([(_sent[0].Stream, 0L, 7), (_sent[0].Stream, 1L, 8)], _sent.Select(batch => (batch.Stream, batch.First, batch.Items.Single())));
    }

    [Fact]
    public void What_is_held_or_not_taken_keeps_its_outbox()
    {
        _answer = Receipt.Busy;
        _grain.Run(() => _outboxes.To("a").Hold(7));
        _grain.Run(() => _time.Advance(Outbox<int>.Moment));
        Assert.False(_outboxes.IsEmpty);
        Assert.Equal([7], Assert.Single(_sent).Items);
    }

    [Fact]
    public void An_outbox_whose_held_items_went_with_others_is_given_up_at_once()
    {
        _grain.Run(() => _outboxes.To("a").Hold(7));
        _grain.Run(() => _outboxes.To("a").Add(8));

        Assert.Null(_outboxes.Find("a"));
        Assert.Equal([7, 8], Assert.Single(_sent).Items);
    }

    [Fact]
    public void The_moment_of_an_item_that_has_left_does_not_cut_short_that_of_the_next()
    {
        var outbox = new Outbox<int>(Send, _ => { }, _time);
        _grain.Run(() => outbox.Hold(7));
        _grain.Run(() => outbox.Add(8));
        _grain.Run(() => _time.Advance(Outbox<int>.Moment / 2));
        _grain.Run(() => outbox.Hold(9));

        _grain.Run(() => _time.Advance(Outbox<int>.Moment / 2));
        Assert.Single(_sent);
        _grain.Run(() => _time.Advance(Outbox<int>.Moment / 2));
        Assert.Equal([9], _sent[1].Items);
    }

    [Fact]
    public void After_a_stream_was_closed_its_receiver_gets_a_new_one()
    {
        _grain.Run(() => _outboxes.To("a").Add(7));
        _grain.Run(() =>
        {
            _outboxes.To("a").Add(8);
            _outboxes.Close("a");
        });
        _grain.Run(() => _outboxes.To("a").Add(9));

        Assert.Equal([(0L, 7), (0L, 9)], _sent.Select(batch => (batch.First, batch.Items.Single())));
        Assert.NotEqual(_sent[0].Stream, _sent[1].Stream);
    }

    [Fact]
    public void A_grain_that_has_ended_sends_nothing_on_a_stream_that_was_silent()
    {
        _grain.Run(() => _outboxes.To("a").Add(7));
        _outboxes.Close();
        _grain.Run(() => _outboxes.To("a").Add(8));

        Assert.Equal([7], Assert.Single(_sent).Items);
    }

    [Fact]
    public void What_is_gathered_travels_together_though_the_first_could_have_left()
    {
        var outbox = new Outbox<int>(Send, _ => { }, _time);

        _grain.Run(() => outbox.Gather(() =>
        {
            _grain.Run(() => outbox.Add(7));
            outbox.Add(8);
        }));

        Assert.Equal([7, 8], Assert.Single(_sent).Items);
    }

    private Task<Receipt> Send(Batch<int> batch)
    {
        _sent.Add(batch);
        return Task.FromResult(_answer);
    }

    /// <summary>One turn after the other, as a grain has them.</summary>
    private sealed class Turns : SynchronizationContext
    {
        private readonly Queue<Action> _waiting = new();

        public override void Post(SendOrPostCallback d, object? state) => _waiting.Enqueue(() => d(state));

        /// <summary>This, and all that follows from it.</summary>
        public void Run(Action first)
        {
            var before = Current;
            SetSynchronizationContext(this);
            first();
            while (_waiting.TryDequeue(out var turn))
            {
                turn();
            }

            SetSynchronizationContext(before);
        }
    }
}
