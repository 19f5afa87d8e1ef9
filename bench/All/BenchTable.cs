using System.Globalization;

namespace MesosOrleans.Bench.All;

/// <summary>The rows of <c>mesos bench all</c>: the median of each figure, the same in bare calls, and whether it meets its aim.</summary>
/// <param name="isQuick">Then nothing is judged: the aims are meant for the whole benches.</param>
internal sealed class BenchTable(bool isQuick)
{
    public static readonly string Head = Row("", "figure", "bare calls", "aim");

    private readonly Dictionary<string, IReadOnlyList<Turn>> _done = [];

    public int Met { get; private set; }

    public int Missed { get; private set; }

    /// <summary>The rows of one more bench; none for a figure that is divided by that of a bench which was not added.</summary>
    public List<string> Add(BenchRun run, IReadOnlyList<Turn> turns)
    {
        _done.Add(run.Full, turns);
        return [.. run.Measures.Where(measure => measure.Of is null || _done.ContainsKey(measure.Of)).Select(measure => Judge(measure, turns))];
    }

    private string Judge(Measure measure, IReadOnlyList<Turn> turns)
    {
        var figure = Median(turns.Select(measure.Read)) / (measure.Of is { } other ? Median(_done[other].Select(measure.Read)) : 1);
        var calls = turns.Select(measure.InCalls).OfType<double>().ToArray();
        var isMet = isQuick ? null : measure.IsMet(figure);
        (Met, Missed) = (Met + (isMet is true ? 1 : 0), Missed + (isMet is false ? 1 : 0));
        var aim = isMet is null ? "" : $"{(measure.IsLeast ? ">=" : "<=")} {Text(measure.Aim!.Value)}";
        return Row(measure.Text, Text(figure), calls.Length == 0 ? "" : Rounded(Median(calls)), aim) + (isMet is false ? "  missed" : "");
    }

    private static string Row(string text, string figure, string calls, string aim) => $"  {text,-72} {figure,10}  {calls,10}  {aim,10}".TrimEnd();

    private static string Text(double figure) => figure.ToString("0.###", CultureInfo.InvariantCulture);

    /// <summary>The baseline is no surer than two digits.</summary>
    private static string Rounded(double calls) => decimal.Parse(calls.ToString("G2", CultureInfo.InvariantCulture), NumberStyles.Float, CultureInfo.InvariantCulture).ToString(CultureInfo.InvariantCulture);

    private static double Median(IEnumerable<double> figures)
    {
        double[] sorted = [.. figures.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }
}
