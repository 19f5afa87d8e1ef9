using System.Text;
using System.Text.RegularExpressions;

namespace MesosOrleans.AgentHost.Telemetry;

/// <summary>
/// Selects the series that describe the agent as a whole. Any label that is not listed here may name a team's work, as the router's
/// <c>service</c> does, and the agent does not know who owns a service that it only routes to.
/// </summary>
internal static partial class MachineSeries
{
    /// <summary>Takes and returns the text format of Prometheus. An instrument without a selected series loses its comments too.</summary>
    public static string Select(string exposition)
    {
        var selected = new StringBuilder();
        var comments = new StringBuilder();
        foreach (var line in exposition.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.StartsWith('#'))
            {
                comments.Append(line).Append('\n');
                continue;
            }

            if (Sample().IsMatch(line)) selected.Append(comments).Append(line).Append('\n');
            comments.Clear();
        }

        return selected.ToString();
    }

    [GeneratedRegex("""^[\w:]+(\{((otel_scope_\w+|le|gc_heap_generation|cpu_mode|error_type)="([^"\\]|\\.)*",?)*\})? """)]
    private static partial Regex Sample();
}
