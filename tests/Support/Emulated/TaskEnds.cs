using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using MesosOrleans.Protocol;

namespace MesosOrleans.Bench;

/// <summary>Ends the tasks of emulated agents that run for a time, of all agents with one timer. How many milliseconds, says a task's data.</summary>
internal sealed class TaskEnds
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(5);

    private readonly PriorityQueue<Action, long> _due = new();
    private readonly Lock _gate = new();
    private Task? _running;

    /// <summary>What a task holds that runs so long.</summary>
    public static ImmutableArray<byte> For(TimeSpan time) => [.. Encoding.ASCII.GetBytes(((int)time.TotalMilliseconds).ToString(CultureInfo.InvariantCulture))];

    /// <summary>Null: the task does not say.</summary>
    public static TimeSpan? TimeOf(TaskInfo task) => task.Data.IsEmpty ? null : TimeSpan.FromMilliseconds(int.Parse(task.Data.AsSpan(), CultureInfo.InvariantCulture));

    public void After(TimeSpan time, Action end)
    {
        lock (_gate)
        {
            _due.Enqueue(end, Stopwatch.GetTimestamp() + (long)(time.TotalSeconds * Stopwatch.Frequency));
            _running ??= Run();
        }
    }

    private async Task Run()
    {
        using var timer = new PeriodicTimer(Look);
        var ends = new List<Action>();
        while (await timer.WaitForNextTickAsync())
        {
            lock (_gate)
            {
                while (_due.TryPeek(out var end, out var at) && at <= Stopwatch.GetTimestamp())
                {
                    ends.Add(end);
                    _due.Dequeue();
                }
            }

            ends.ForEach(end => end());
            ends.Clear();
        }
    }
}
