using System.Globalization;
using System.Text.Json.Nodes;
using MesosOrleans.Terminal;

namespace MesosOrleans.Bench.Peers;

/// <summary>The results of one <see cref="PeerTurn"/>.</summary>
internal sealed record PeerFigures(double JobSeconds, double CommandSeconds, double ListSeconds, double StartSeconds, double IdleMegabytes)
{
    /// <summary>Null for a release without services.</summary>
    public ServiceFigures? Services { get; init; }

    public IdleAgent? Agent { get; init; }
}

/// <summary>The medians of both sides' turns, and their ratios.</summary>
internal sealed class PeersReport(int count, int copies, IReadOnlyList<PeerFigures> ours, IReadOnlyList<PeerFigures> nomad)
{
    private readonly (string Key, string Title, Func<PeerFigures, double?> Read)[] _measures =
    [
        ("job_s", $"{count} commands (s)", turn => turn.JobSeconds),
        ("command_s", "one command (s)", turn => turn.CommandSeconds),
        ("list_s", "listing agents (s)", turn => turn.ListSeconds),
        ("start_s", "start to ready (s)", turn => turn.StartSeconds),
        ("idle_mb", "idle memory (MB)", turn => turn.IdleMegabytes),
        ("copies_s", $"{copies} copies running (s)", turn => turn.Services?.RunningSeconds),
        ("update_s", "rolling update (s)", turn => turn.Services?.UpdateSeconds),
        ("replace_s", "killed copy replaced (s)", turn => turn.Services?.ReplaceSeconds),
        ("agent_mb", "idle agent memory (MB)", turn => turn.Agent?.Megabytes),
        ("agent_cpu_percent", "idle agent CPU (%)", turn => turn.Agent?.CpuPercent),
    ];

    private IEnumerable<(string Key, string Title, Func<PeerFigures, double> Read)> Measured =>
        from measure in _measures
        where ours.Concat(nomad).All(turn => measure.Read(turn) is not null)
        select (measure.Key, measure.Title, (Func<PeerFigures, double>)(turn => measure.Read(turn)!.Value));

    public static double Median(IEnumerable<double> values)
    {
        var sample = new Percentiles();
        sample.Add(values);
        return sample.At(0.5);
    }

    public string Table()
    {
        var table = new TextTable("MEASURE", "OURS", "NOMAD", "OURS/NOMAD");
        foreach (var (_, title, read) in Measured)
        {
            table.Add(title, Text(Median(ours.Select(read))), Text(Median(nomad.Select(read))), Text(Ratio(read)));
        }

        return table.Render();
    }

    public JsonObject Json()
    {
        var json = new JsonObject { ["bench"] = "peers", ["runs"] = ours.Count, ["count"] = count, ["copies"] = copies };
        foreach (var (key, _, read) in Measured)
        {
            json[key] = new JsonObject { ["ours"] = Each(ours, read), ["nomad"] = Each(nomad, read), ["ratio"] = Ratio(read) };
        }

        return json;
    }

    /// <summary>Null if Nomad's figure is too small to measure.</summary>
    private double? Ratio(Func<PeerFigures, double> read) =>
        Median(nomad.Select(read)) is > 0 and var theirs ? Math.Round(Median(ours.Select(read)) / theirs, 3) : null;

    private static JsonArray Each(IEnumerable<PeerFigures> turns, Func<PeerFigures, double> read) =>
        [.. turns.Select(turn => (JsonNode)Math.Round(read(turn), 3))];

    private static string Text(double? value) => value?.ToString(CultureInfo.InvariantCulture) ?? "-";
}
