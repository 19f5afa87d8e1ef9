using System.Diagnostics;
using MesosOrleans.Flags;

namespace MesosOrleans.Bench.Fuzz;

/// <summary><c>mesos fuzz</c>: gives every parser that faces the outside inputs that are almost right.</summary>
internal static class FuzzCommand
{
    // What all parsers together may keep: caches of the runtime, nothing of theirs.
    private const long GrownMax = 16 << 20;

    private static readonly Flag<int> Inputs = Flag.Integer("inputs", 1_000_000, "Number of inputs per parser.", min: 1);
    private static readonly Flag<int> From = Flag.Integer("from", 1, "The first seed.", min: 0);
    private static readonly Flag<string?> Parser = Flag.Text("parser", "Runs only parsers whose name contains this text.");
    private static readonly FlagSet Flags = new(
        "mesos fuzz",
        "Feeds mutated input to every parser of external data. At the first crash, hang or excessive memory use, prints the seed "
        + "and input and exits with 1.",
        [Inputs, From, Parser]);

    /// <param name="args">Flags.</param>
    /// <param name="targets">The parsers.</param>
    /// <param name="output">Gets the report.</param>
    public static int Run(string[] args, IReadOnlyList<FuzzTarget> targets, TextWriter output)
    {
        if (!ProgramFlags.Read(Flags, args, out var flags, out var exitCode))
            return exitCode;

        var chosen = targets.Where(target => flags.Get(Parser) is not { } part || target.Name.Contains(part, StringComparison.Ordinal)).ToArray();
        if (chosen.Length == 0)
            return ProgramFlags.Refuse("mesos fuzz", $"no parser is called like '{flags.Get(Parser)}'; there are {string.Join(", ", targets.Select(target => target.Name))}");

        var before = GC.GetTotalMemory(forceFullCollection: true);
        output.WriteLine($"{"parser",-28} {"inputs",9} {"accepted",9} {"inputs/s",9} {"bytes of one, at most",22}");
        foreach (var target in chosen)
        {
            var outcome = FuzzRun.Run(target, flags.Get(From), flags.Get(Inputs));
            output.WriteLine($"{outcome.Target,-28} {outcome.Inputs,9} {outcome.Accepted,9} {outcome.Inputs / outcome.Elapsed.TotalSeconds,9:0} {outcome.MemoryMax,22}");
            if (outcome.Failure is not null)
            {
                output.WriteLine(outcome.Failure);
                return 1;
            }
        }

        var grown = GC.GetTotalMemory(forceFullCollection: true) - before;
        output.WriteLine($"{chosen.Length} parsers, no crash, no hang; {Process.GetCurrentProcess().PeakWorkingSet64 >> 20} MiB at most, {grown >> 10} KiB more in use than before");
        if (grown <= GrownMax)
            return 0;
        output.WriteLine($"something keeps what it has read: at most {GrownMax >> 10} KiB were expected");
        return 1;
    }
}
