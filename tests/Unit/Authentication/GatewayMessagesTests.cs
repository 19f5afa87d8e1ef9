using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using MesosOrleans.Authentication;
using MesosOrleans.Tests.Unit.Sessions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Authentication;

/// <summary>How fast and how slowly a client may speak to a gateway.</summary>
public sealed class GatewayMessagesTests
{
    // Whatever is written has been dealt with when the write is over.
    private static readonly PipeOptions AtOnce = new(
        readerScheduler: PipeScheduler.Inline, writerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 0, resumeWriterThreshold: 0, useSynchronizationContext: false);

    private static readonly byte[] Preamble = [1, 0, 0, 0, 42];
    private static readonly byte[] Message = Whole(FrameHeadTests.Head(1 << 16, "sys.client", "me", "slave"));

    private readonly FakeTimeProvider _time = new();
    private readonly Pipe _client = new(AtOnce);
    private readonly Pipe _silo = new(AtOnce);
    private volatile int _pending;

    [Theory, InlineData(0), InlineData(1), InlineData(100)]
    public async Task A_message_that_is_not_whole_after_thirty_seconds_ends_the_connection(int before)
    {
        var passing = Pass();
        byte[] sent = before == 0 ? Preamble[..^1] : [.. Preamble, .. Many(before), .. Message[..^1]];
        await _client.Writer.WriteAsync(sent, TestContext.Current.CancellationToken);

        _time.Advance(TimeSpan.FromSeconds(29));
        Assert.False(passing.IsCompleted);
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal("it was still incomplete after 30 seconds", (await Assert.ThrowsAsync<RefusedFrameException>(() => passing)).Message);
    }

    [Fact]
    public async Task Who_has_sent_whole_messages_may_be_silent_for_as_long_as_it_likes()
    {
        var passing = Pass();
        await _client.Writer.WriteAsync((byte[])[.. Preamble, .. Message], TestContext.Current.CancellationToken);

        _time.Advance(TimeSpan.FromDays(1));
        await _client.Writer.WriteAsync(Message, TestContext.Current.CancellationToken);

        Assert.Equal(Preamble.Length + (2 * Message.Length), Passed());
        await _client.Writer.CompleteAsync();
        await passing;
    }

    [Theory, InlineData(5_010, 2), InlineData(15_000, 2_000)]
    public async Task Beyond_five_thousand_messages_the_next_one_waits_as_long_as_those_too_many_take(int messages, int milliseconds)
    {
        var passing = Pass();
        // The preamble counts as one.
        await _client.Writer.WriteAsync((byte[])[.. Preamble, .. Many(messages - 1)], TestContext.Current.CancellationToken);
        Assert.Equal(Preamble.Length + ((messages - 1) * Message.Length), Passed());

        await _client.Writer.WriteAsync(Message, TestContext.Current.CancellationToken);
        _time.Advance(TimeSpan.FromMilliseconds(milliseconds - 1));
        Assert.Equal(0, Passed());
        _time.Advance(TimeSpan.FromMilliseconds(1));

        var next = await _silo.Reader.ReadAsync(TestContext.Current.CancellationToken);
        Assert.Equal(Message.Length, next.Buffer.Length);
        await _client.Writer.CompleteAsync();
        await passing;
    }

    [Fact]
    public async Task While_the_silo_is_behind_calls_wait_and_answers_overtake_them()
    {
        var answer = Whole(FrameHeadTests.Head(2 << 16, "sys.client", "me", "framework"));
        _pending = Turnstile.PendingMax + 1;
        var passing = Pass();
        await _client.Writer.WriteAsync((byte[])[.. Preamble, .. Message], TestContext.Current.CancellationToken);
        await _client.Writer.WriteAsync(answer, TestContext.Current.CancellationToken);
        var read = await _silo.Reader.ReadAtLeastAsync(Preamble.Length + answer.Length, TestContext.Current.CancellationToken).AsTask().Soon();
        var early = read.Buffer.Length;
        _silo.Reader.AdvanceTo(read.Buffer.End);

        _pending = 0;

        Assert.Equal(Preamble.Length + answer.Length, early);
        Assert.Equal(Message.Length, (await _silo.Reader.ReadAsync(TestContext.Current.CancellationToken)).Buffer.Length);
        await _client.Writer.CompleteAsync();
        await passing;
    }

    [Fact]
    public async Task The_rest_of_a_long_read_waits_once_for_a_silo_that_stays_behind()
    {
        const int Rest = 2 * Turnstile.MessagesMax;
        var cancel = TestContext.Current.CancellationToken;
        var looks = 0;
        _pending = Turnstile.PendingMax + 1;
        var passing = Pass(() => looks++ == 0 ? 0 : _pending);
        await _client.Writer.WriteAsync((byte[])[.. Preamble, .. Many(3 * Turnstile.MessagesMax), .. Message[..^1]], cancel);
        var early = Passed();

        _time.Advance(Turnstile.WaitMax);
        var rest = (await _silo.Reader.ReadAtLeastAsync(Rest * Message.Length, cancel).AsTask().Soon()).Buffer.Length;
        _pending = 0;
        await _client.Writer.WriteAsync(Message.AsMemory(^1), cancel);
        await _client.Writer.CompleteAsync();
        await passing;

        Assert.Equal((Preamble.Length + (Turnstile.MessagesMax * Message.Length), Rest * Message.Length), (early, rest));
    }

    [Theory, InlineData(GatewayLane.WaitingMax / 2, true), InlineData(GatewayLane.WaitingMax, false)]
    public async Task Answers_overtake_only_so_many_bytes_of_calls(int body, bool overtakes)
    {
        var cancel = TestContext.Current.CancellationToken;
        var answer = Whole(FrameHeadTests.Head(2 << 16, "sys.client", "me", "framework"));
        var call = WithBody(body);
        _pending = Turnstile.PendingMax + 1;
        var passing = Pass();
        await _client.Writer.WriteAsync((byte[])[.. Preamble, .. call], cancel);
        await _client.Writer.WriteAsync(answer, cancel);
        if (overtakes)
        {
            var read = await _silo.Reader.ReadAtLeastAsync(Preamble.Length + answer.Length, cancel).AsTask().Soon();
            _silo.Reader.AdvanceTo(read.Buffer.Start);
        }

        _pending = 0;
        await _client.Writer.CompleteAsync();
        await passing.Soon();

        byte[] expected = overtakes ? [.. Preamble, .. answer, .. call] : [.. Preamble, .. call, .. answer];
        Assert.True(_silo.Reader.TryRead(out var all));
        Assert.True(all.Buffer.ToArray().AsSpan().SequenceEqual(expected), "the messages came in another order");
    }

    [Fact]
    public async Task The_time_for_which_a_client_is_not_read_does_not_count_against_its_next_message()
    {
        var cancel = TestContext.Current.CancellationToken;
        var call = WithBody(GatewayLane.WaitingMax);
        _pending = Turnstile.PendingMax + 1;
        var passing = Pass();
        await _client.Writer.WriteAsync((byte[])[.. Preamble, .. call, .. Message[..^1]], cancel);

        _time.Advance(GatewayMessages.Patience);
        _pending = 0;
        await _client.Writer.WriteAsync(Message.AsMemory(^1), cancel);
        await _client.Writer.CompleteAsync();
        await passing.Soon();

        Assert.Equal(Preamble.Length + call.Length + Message.Length, Passed());
    }

    [Fact]
    public async Task A_connection_that_the_silo_has_ended_takes_no_further_turns()
    {
        var looks = 0;
        var passing = Pass(() => ++looks);
        await _silo.Reader.CompleteAsync();

        await _client.Writer.WriteAsync((byte[])[.. Preamble, .. Many(3 * Turnstile.MessagesMax)], TestContext.Current.CancellationToken);

        await passing;
        Assert.Equal(1, looks);
    }

    private Task Pass(Func<long>? pending = null) => new GatewayMessages(new Turnstile(pending ?? (() => _pending), _time), _time).Pass(_client.Reader, _silo.Writer);

    /// <summary>How many bytes have come through since it was last asked.</summary>
    private long Passed()
    {
        if (!_silo.Reader.TryRead(out var read))
        {
            return 0;
        }

        var length = read.Buffer.Length;
        _silo.Reader.AdvanceTo(read.Buffer.End);
        return length;
    }

    private static byte[] Many(int messages) => [.. Enumerable.Repeat(Message, messages).SelectMany(message => message)];

    private static byte[] WithBody(int length)
    {
        byte[] call = [.. Message, .. new byte[length]];
        BinaryPrimitives.WriteInt32LittleEndian(call.AsSpan(sizeof(int)), length);
        return call;
    }

    /// <summary>Two lengths, the head, no body.</summary>
    private static byte[] Whole(byte[] head)
    {
        var lengths = new byte[2 * sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(lengths, head.Length);
        return [.. lengths, .. head];
    }
}
