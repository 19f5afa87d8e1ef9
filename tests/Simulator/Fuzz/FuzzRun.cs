using System.Diagnostics;

namespace MesosOrleans.Bench.Fuzz;

/// <summary>What became of the inputs of one parser.</summary>
/// <param name="Target">The parser's name.</param>
/// <param name="Inputs">How many it was given.</param>
/// <param name="Accepted">How many of them it took.</param>
/// <param name="MemoryMax">The most that one input made it allocate, in bytes, with what checks the parser.</param>
/// <param name="Elapsed">For all of them.</param>
/// <param name="Failure">The first defect: the seed, the input and what happened; null if there is none.</param>
internal sealed record FuzzOutcome(string Target, int Inputs, int Accepted, long MemoryMax, TimeSpan Elapsed, string? Failure);

/// <summary>Gives a parser many inputs and looks for the three things that it must not do: crash, hang, and take memory out of all proportion.</summary>
internal static class FuzzRun
{
    // Exceptions with their stacks, and the buffers with which JSON and messages begin, are in the first; what is written for the check, as text, in the second.
    private const long MemoryBase = 1 << 20;
    private const long MemoryPerByte = 512;

    private static readonly TimeSpan HangsAfter = TimeSpan.FromSeconds(60);

    /// <summary>Runs the inputs of the seeds; ends at the first defect.</summary>
    public static FuzzOutcome Run(FuzzTarget target, int from, int count)
    {
        var began = Stopwatch.GetTimestamp();
        var current = new Progress();
        FuzzOutcome? outcome = null;
        // Of its own: one that hangs cannot be ended, only left behind.
        var thread = new Thread(() => outcome = RunAll(target, from, count, current, began)) { IsBackground = true, Name = $"fuzz {target.Name}" };
        thread.Start();
        for (var seen = current.Seed; !thread.Join(HangsAfter); seen = current.Seed)
        {
            if (seen == current.Seed)
                return new FuzzOutcome(target.Name, seen - from, current.Accepted, 0, Stopwatch.GetElapsedTime(began), Describe(target, seen, $"is not done after {HangsAfter.TotalSeconds:0} s"));
        }

        return outcome!;
    }

    private static FuzzOutcome RunAll(FuzzTarget target, int from, int count, Progress current, long began)
    {
        // What is made only once is no input's.
        foreach (var seed in target.Seeds)
        {
            if (!target.Parse(seed))
                return new FuzzOutcome(target.Name, 0, 0, 0, Stopwatch.GetElapsedTime(began), $"{target.Name}: a sound input is refused: {Text(seed)}");
        }

        var memoryMax = 0L;
        for (var seed = from; seed < from + count; seed++)
        {
            current.Seed = seed;
            var input = Mutator.Input(target.Seeds, seed);
            var before = GC.GetAllocatedBytesForCurrentThread();
            string? failure = null;
            try
            {
                current.Accepted += target.Parse(input) ? 1 : 0;
            }
#pragma warning disable CA1031 // That is what is looked for.
            catch (Exception e)
#pragma warning restore CA1031
            {
                failure = $"ends with {e}";
            }

            var memory = GC.GetAllocatedBytesForCurrentThread() - before;
            memoryMax = Math.Max(memoryMax, memory);
            if (failure is null && memory > MemoryBase + (MemoryPerByte * input.Length))
                failure = $"allocates {memory} bytes";
            if (failure is not null)
                return new FuzzOutcome(target.Name, seed - from + 1, current.Accepted, memoryMax, Stopwatch.GetElapsedTime(began), Describe(target, seed, failure));
        }

        return new FuzzOutcome(target.Name, count, current.Accepted, memoryMax, Stopwatch.GetElapsedTime(began), null);
    }

    private static string Describe(FuzzTarget target, int seed, string what)
    {
        var input = Mutator.Input(target.Seeds, seed);
        return $"{target.Name}: seed {seed}, of {input.Length} bytes, {what}{Environment.NewLine}{Text(input)}";
    }

    private static string Text(byte[] input)
    {
        const int Shown = 4_096;
        var shown = input.AsSpan(0, Math.Min(input.Length, Shown));
        return shown.ContainsAnyExceptInRange((byte)' ', (byte)'~') ? "in hexadecimal digits " + Convert.ToHexString(shown) : System.Text.Encoding.ASCII.GetString(shown);
    }

    private sealed class Progress
    {
        public volatile int Seed;
        public volatile int Accepted;
    }
}
