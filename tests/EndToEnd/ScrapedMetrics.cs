using System.Globalization;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd;

/// <summary>What a silo or an agent shows at <c>/metrics</c>.</summary>
internal sealed class ScrapedMetrics(string[] lines)
{
    /// <param name="origin">The scheme, host and port.</param>
    /// <param name="curlOptions">The CA and the login of a secure cluster.</param>
    public static async Task<ScrapedMetrics> Read(string origin, params string[] curlOptions)
    {
        await using var curl = TestProgram.StartCommand(["curl", "-fsS", .. curlOptions, $"{origin}/metrics"]);
        Assert.True(await curl.Exit() == 0, curl.Output);
        return new(curl.Printed.Split('\n'));
    }

    /// <summary>The value of the one series with this name, and with this label, such as <c>reason="removed"</c>.</summary>
    public double Value(string name, string label = "")
    {
        var series = lines.Where(line => line.Split('{', ' ')[0] == name && line.Contains(label, StringComparison.Ordinal));
        var line = Assert.Single(series);
        var afterLabels = line[Math.Max(name.Length, line.LastIndexOf('}') + 1)..];
        return double.Parse(afterLabels.Trim().Split(' ')[0], CultureInfo.InvariantCulture);
    }
}
