using MesosOrleans.Cli.Tasks;

namespace MesosOrleans.Cli.Services;

/// <summary>Prints the lines of progress that have changed, and why work still waits after a few seconds.</summary>
internal sealed class ProgressLog(ServiceSession session)
{
    /// <summary>An explanation surveys all agents, so only a few are requested, and seldom.</summary>
    private const int MaxExplained = 5;

    private static readonly TimeSpan ExplainInterval = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, string> _reasons = [];
    private List<string> _shown = [];
    private long _quietSince = TimeProvider.System.GetTimestamp();

    public async Task Show(List<string> lines, string[] waiting, Func<string, WaitQuery> query)
    {
        lines.Except(_shown).ToList().ForEach(ServiceSession.Report);
        _shown = lines;
        if (waiting.Length > 0 && TimeProvider.System.GetElapsedTime(_quietSince) < ExplainInterval)
        {
            return;
        }

        foreach (var id in waiting.Take(MaxExplained))
        {
            if (await session.Explain(query(id)) is { } reason && reason != _reasons.GetValueOrDefault(id))
            {
                _reasons[id] = reason;
                ServiceSession.Report($"{Listings.Shown.Service(id)}: waiting: {reason}");
            }
        }

        _quietSince = TimeProvider.System.GetTimestamp();
    }
}
