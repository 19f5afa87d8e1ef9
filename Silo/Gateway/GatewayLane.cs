using System.Buffers;
using System.IO.Pipelines;

namespace MesosOrleans.Authentication;

/// <summary>
/// One connection's way through the <see cref="Turnstile"/>. Calls begin work, and wait there in their order. Answers end work, and overtake them: else a silo that is behind would give up its own calls,
/// make them again, and take agents for silent whose answers it holds. For one caller at a time.
/// </summary>
/// <param name="turnstile">The silo's.</param>
/// <param name="to">Where Orleans reads.</param>
/// <param name="time">The turnstile's.</param>
internal sealed class GatewayLane(Turnstile turnstile, PipeWriter to, TimeProvider time)
{
    /// <summary>While more bytes of calls wait, no more is read.</summary>
    public const int WaitingMax = 8 << 20;

    private readonly Queue<byte[]> _waiting = new();
    private long _waitingBytes;
    private Task<bool>? _turn;
    private int _passedAtOnce;

    /// <summary>A round is all that waited when it began; the turnstile limits its time.</summary>
    private (int Left, long BeganAt) _round;

    /// <summary>Orleans reads no more; what waited is dropped.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>It goes on with the next <see cref="Flush"/>.</summary>
    public void Overtake(ReadOnlySequence<byte> message)
    {
        foreach (var piece in message)
        {
            to.Write(piece.Span);
        }
    }

    /// <summary>It goes on in its turn, which mostly is the next <see cref="Flush"/>.</summary>
    public void Add(ReadOnlySequence<byte> call)
    {
        if (_waiting.Count == 0 && _passedAtOnce < Turnstile.MessagesMax && (_passedAtOnce > 0 || turnstile.TryPass()))
        {
            _passedAtOnce++;
            Overtake(call);
            return;
        }

        _waiting.Enqueue(call.ToArray());
        _waitingBytes += call.Length;
    }

    /// <summary>Hands on what need not wait, and ends when no more than so many bytes do.</summary>
    public async ValueTask Flush(int waitingMax)
    {
        _passedAtOnce = 0;
        await HandOn();
        while (_waitingBytes > waitingMax)
        {
            await PassPart();
        }
    }

    /// <summary>Ends with <paramref name="reading"/>; meanwhile the calls take their turns.</summary>
    public ValueTask<ReadResult> During(ValueTask<ReadResult> reading) => _waiting.Count == 0 ? reading : TakeTurns(reading.AsTask());

    private async ValueTask<ReadResult> TakeTurns(Task<ReadResult> reading)
    {
        while (_waiting.Count > 0 && await Task.WhenAny(Turn(), reading) != reading)
        {
            await PassPart();
        }

        return await reading;
    }

    private Task<bool> Turn()
    {
        if (_round.Left == 0)
        {
            _round = (_waiting.Count, time.GetTimestamp());
        }

        return _turn ??= turnstile.PassPart(_round.BeganAt);
    }

    private async ValueTask PassPart()
    {
        var count = await Turn() ? Math.Min(_round.Left, Turnstile.MessagesMax) : _round.Left;
        _turn = null;
        _round.Left -= count;
        for (var i = 0; i < count; i++)
        {
            var call = _waiting.Dequeue();
            _waitingBytes -= call.Length;
            to.Write(call);
        }

        await HandOn();
    }

    private async ValueTask HandOn()
    {
        if ((await to.FlushAsync()).IsCompleted)
        {
            (IsClosed, _waitingBytes) = (true, 0);
            _waiting.Clear();
        }
    }
}
