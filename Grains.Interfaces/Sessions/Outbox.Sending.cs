using System.Collections.Immutable;

namespace MesosOrleans.Sessions;

// One batch after the other, each until it is answered.
public sealed partial class Outbox<T>
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(2);

    private async Task Pump()
    {
        // Lets the caller's turn add what else it has, so that it travels together.
        await Task.Yield();
        var pause = PauseMin;
        while (Next() is var (batch, repeat))
        {
            var receipt = Receipt.Busy;
            try
            {
                receipt = await Send(batch, repeat);
            }
            catch (Exception e)
            {
                _failed?.Invoke(e);
            }

            if (receipt == Receipt.Taken)
            {
                Remove(batch);
                pause = PauseMin;
            }
            else if (receipt == Receipt.Busy)
            {
                pause = await Rest(pause, repeat);
            }
            else
            {
                Halt(receipt);
            }
        }
    }

    /// <returns>The pause of the next time.</returns>
    private async Task<TimeSpan> Rest(TimeSpan pause, Task repeat)
    {
        if (!repeat.IsCompleted)
        {
            using var over = new CancellationTokenSource();
            await Task.WhenAny(Task.Delay(pause, _time, over.Token), repeat);
            await over.CancelAsync();
        }

        if (repeat.IsCompleted)
        {
            await Task.Delay(PauseMin, _time);
            return PauseMin;
        }

        return pause * 2 < PauseMax ? pause * 2 : PauseMax;
    }

    /// <returns>Busy if it is to be sent again.</returns>
    private async Task<Receipt> Send(Batch<T> batch, Task repeat)
    {
        var sending = _send(batch);
        if (await Task.WhenAny(sending, repeat) == sending)
        {
            return await sending;
        }

        _ = sending.ContinueWith(late => _ = late.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        return Receipt.Busy;
    }

    private (Batch<T> Batch, Task Repeat)? Next()
    {
        lock (_gate)
        {
            if (_first >= _due || _closed || _halted)
            {
                (_pumping, _repeat) = (false, null);
                EndIfDrained();
                return null;
            }

            var items = ImmutableArray.CreateBuilder<T>(Math.Min(_waiting.Count, BatchSizeMax));
            foreach (var item in _waiting)
            {
                if (items.Count == BatchSizeMax)
                {
                    break;
                }

                items.Add(item);
            }

            _repeat = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return (new Batch<T>(_stream ??= Guid.NewGuid(), _first, items.DrainToImmutable()), _repeat.Task);
        }
    }

    private void Halt(Receipt receipt)
    {
        lock (_gate)
        {
            if (_closed)
            {
                return;
            }

            _halted = true;
        }

        _refused(receipt);
    }

    private void Remove(Batch<T> batch)
    {
        lock (_gate)
        {
            _first += batch.Items.Length;
            var answered = Math.Min(batch.Items.Length, _waiting.Count);
            _backlog?.Add(-answered);
            for (var i = 0; i < answered; i++)
            {
                _waiting.Dequeue();
            }

            EndFlushes(_first);
        }
    }

    private void EndFlushes(long end)
    {
        while (_flushes is not null && _flushes.TryPeek(out var flush) && flush.End <= end)
        {
            _flushes.Dequeue().Answered.TrySetResult();
        }
    }
}
