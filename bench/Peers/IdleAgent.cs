using System.Diagnostics;
using MesosOrleans.Linux;

namespace MesosOrleans.Bench.Peers;

/// <summary>What an agent without tasks costs its machine, with the helper processes that it keeps.</summary>
/// <param name="Megabytes">Resident memory.</param>
/// <param name="CpuPercent">The share of one processor.</param>
internal sealed record IdleAgent(double Megabytes, double CpuPercent)
{
    /// <summary>Lets the agent settle for <paramref name="idle"/>, and then watches it for three times as long.</summary>
    public static async Task<IdleAgent> Measure(int agent, TimeSpan idle)
    {
        await Task.Delay(idle);
        var (begin, before) = (Stopwatch.GetTimestamp(), CpuSeconds(agent));
        await Task.Delay(3 * idle);
        var share = (CpuSeconds(agent) - before) / Stopwatch.GetElapsedTime(begin).TotalSeconds;
        return new(Math.Round(GroupMemory.Bytes(Tree(agent)) / 1048576.0, 1), Math.Round(100 * share, 3));
    }

    private static double CpuSeconds(int agent) => Tree(agent).Sum(pid =>
    {
        using var process = Process.GetProcessById(pid);
        return process.TotalProcessorTime.TotalSeconds;
    });

    private static IEnumerable<int> Tree(int root) =>
        PeerTurn.OtherProcesses().Where(pid => ProcessStatStore.Read(pid)?.Parent == root).SelectMany(Tree).Prepend(root);
}
