using System.Globalization;
using System.Text.Json.Nodes;
using MesosOrleans.Terminal;

namespace MesosOrleans.Bench.Peers;

/// <summary>The results of one <see cref="PeerTurn"/>.</summary>
internal sealed record PeerFigures(double JobSeconds, double CommandSeconds, double ListSeconds, double StartSeconds, double IdleMegabytes);

/// <summary>The medians of both sides' turns, and their ratios.</summary>
internal sealed class PeersReport(int count, IReadOnlyList<PeerFigures> ours, IReadOnlyList<PeerFigures> nomad)
{
    private readonly (string Key, string Title, Func<PeerFigures, double> Read)[] _measures =
    [
        ("job_s", $"{count} commands (s)", turn => turn.JobSeconds),
        ("command_s", "one command (s)", turn => turn.CommandSeconds),
        ("list_s", "listing agents (s)", turn => turn.ListSeconds),
        ("start_s", "start to ready (s)", turn => turn.StartSeconds),
        ("idle_mb", "idle memory (MB)", turn => turn.IdleMegabytes),
    ];

    public static double Median(IEnumerable<double> values)
    {
        var sample = new Percentiles();
        sample.Add(values);
        return sample.At(0.5);
    }

    public string Table()
    {
        var table = new TextTable("MEASURE", "OURS", "NOMAD", "OURS/NOMAD");
        foreach (var (_, title, read) in _measures)
        {
            table.Add(title, Text(Median(ours.Select(read))), Text(Median(nomad.Select(read))), Text(Ratio(read)));
        }

        return table.Render();
    }

    public JsonObject Json()
    {
        var json = new JsonObject { ["bench"] = "peers", ["runs"] = ours.Count, ["count"] = count };
        foreach (var (key, _, read) in _measures)
        {
            json[key] = new JsonObject { ["ours"] = Each(ours, read), ["nomad"] = Each(nomad, read), ["ratio"] = Ratio(read) };
        }

        return json;
    }

    private double Ratio(Func<PeerFigures, double> read) => Math.Round(Median(ours.Select(read)) / Median(nomad.Select(read)), 3);

    private static JsonArray Each(IEnumerable<PeerFigures> turns, Func<PeerFigures, double> read) =>
        [.. turns.Select(turn => (JsonNode)Math.Round(read(turn), 3))];

    private static string Text(double value) => value.ToString(CultureInfo.InvariantCulture);
}
