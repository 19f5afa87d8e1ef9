using MesosOrleans.Api;
using MesosOrleans.Flags;

namespace MesosOrleans.Services;

/// <summary>Names the machines whose clocks differ from the silos'.</summary>
internal static class ClockProblems
{
    private const string Next = "timedatectl status";

    /// <summary>A machine with NTP stays far below this, and so does the error of a reading on a busy machine.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(30);

    public static IEnumerable<Problem> Of(ProblemFacts facts)
    {
        var measured = facts.Agents.Where(agent => agent is { Connected: true, ClockOffset: not null })
            .Select(agent => (Host: agent.Info.Hostname, Offset: agent.ClockOffset!.Value)).DistinctBy(one => one.Host).ToList();
        var wrong = measured.FindAll(one => one.Offset.Duration() >= Tolerance);
        var advice = wrong.Count * 2 > measured.Count ? "set it right, or the silos' clocks if they are the wrong ones" : "set it right";
        foreach (var (host, offset) in wrong)
        {
            yield return new(Problem.ClockSkew, host, $"the clock of {host} is {Describe(offset)} the silos'",
                $"its tasks see a wrong time, and it may refuse valid certificates; {advice}", Next);
        }

        foreach (var (silo, offset) in facts.SiloClocks.Where(one => one.Offset.Duration() >= Tolerance))
        {
            yield return new(Problem.ClockSkew, silo, $"the clock of the silo {silo} is {Describe(offset)} this silo's",
                "sessions end early, and jobs start at wrong times; set both clocks right", Next);
        }
    }

    private static string Describe(TimeSpan offset)
    {
        var size = offset.Duration();
        var rounded = size switch
        {
            { TotalDays: >= 2 } => TimeSpan.FromDays(Math.Round(size.TotalDays)),
            { TotalMinutes: >= 2 } => TimeSpan.FromMinutes(Math.Round(size.TotalMinutes)),
            _ => TimeSpan.FromSeconds(Math.Round(size.TotalSeconds)),
        };
        return $"{DurationText.Format(rounded)} {(offset > TimeSpan.Zero ? "ahead of" : "behind")}";
    }
}
