using System.Globalization;
using System.Text;
using System.Threading.Channels;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Connection;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Batch;

/// <summary>Fetches the outputs of lines that have ended, a few at once, while others still run.</summary>
internal sealed class BatchOutputs
{
    /// <summary>Enough to hide the way to the agents, few enough to leave them at work.</summary>
    private const int FetchesMax = 8;

    private readonly Channel<BatchResult> _ended = Channel.CreateUnbounded<BatchResult>();
    private readonly Dictionary<int, BatchResult> _results = [];
    private readonly Sandboxes _sandboxes;
    private readonly FrameworkId _framework;
    private readonly string _directory;
    private readonly string _format;
    private readonly Task _fetching;

    /// <param name="sandboxes">Where from.</param>
    /// <param name="framework">Whose tasks they are.</param>
    /// <param name="directory">Where to.</param>
    /// <param name="lastLine">The largest line number: all file names have as many digits, four at least.</param>
    /// <param name="cancel">Ends the fetching.</param>
    public BatchOutputs(Sandboxes sandboxes, FrameworkId framework, string directory, int lastLine, CancellationToken cancel)
    {
        (_sandboxes, _framework, _directory) = (sandboxes, framework, directory);
        _format = "D" + Math.Max(4, lastLine.ToString(CultureInfo.InvariantCulture).Length).ToString(CultureInfo.InvariantCulture);
        _fetching = Task.WhenAll(Enumerable.Range(0, FetchesMax).Select(_ => Work(cancel)));
    }

    public void Add(BatchResult result)
    {
        if (result is { State: TaskState.Finished, SlaveId: null }) result = result with { OutputProblem = "its agent is not known" };

        // What is said if the command ends before the output is here.
        Keep(HasOutput(result) ? result with { OutputProblem = "interrupted before it was fetched" } : result);
        if (HasOutput(result))
        {
            _ended.Writer.TryWrite(result);
        }
    }

    /// <summary>Waits for all that were added.</summary>
    public Task Finish()
    {
        _ended.Writer.TryComplete();
        return _fetching;
    }

    /// <summary>All that were added, each with what became of its output so far.</summary>
    public IReadOnlyList<BatchResult> Results()
    {
        lock (_results)
        {
            return [.. _results.Values];
        }
    }

    /// <summary>Writes <c>summary.tsv</c>, and prints the summary.</summary>
    public async Task Summarize(int total, double seconds, bool asJson)
    {
        var results = Results();
        AtomicFile.Write(Path.Combine(_directory, "summary.tsv"), Encoding.UTF8.GetBytes(BatchSummary.RenderTsv(results)));
        await Console.Out.WriteAsync(asJson
            ? BatchSummary.RenderJson(results, total, _directory, seconds)
            : BatchSummary.Render(results, total, _directory, seconds, Paint.ForOutput()));
    }

    private static bool HasOutput(BatchResult result) => result.SlaveId is not null && result.State != TaskState.Lost;

    private async Task Work(CancellationToken cancel)
    {
        await foreach (var result in _ended.Reader.ReadAllAsync(cancel))
        {
            Keep(result with { OutputProblem = await Fetch(result.SlaveId!.Value, result, cancel) });
        }
    }

    private void Keep(BatchResult result)
    {
        lock (_results)
        {
            _results[result.Line.Number] = result;
        }
    }

    private async Task<string?> Fetch(SlaveId slave, BatchResult result, CancellationToken cancel)
    {
        try
        {
            var ofOutput = await Save(slave, result, "stdout", ".out", cancel);
            var ofErrors = await Save(slave, result, "stderr", ".err", cancel);
            return ofOutput ?? ofErrors;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or MasterUnreachableException)
        {
            return problem.Message;
        }
    }

    /// <summary>Only a whole output gets its name, because a file from an earlier collection may be the last copy.</summary>
    private async Task<string?> Save(SlaveId slave, BatchResult result, string file, string suffix, CancellationToken cancel)
    {
        var name = result.Line.Number.ToString(_format, CultureInfo.InvariantCulture) + suffix;
        var path = Path.Combine(_directory, name);
        var draft = AtomicFile.DraftOf(path, AtomicWrite.UniqueDraft);
        try
        {
            await using (var target = File.Create(draft))
            {
                var isWhole = await _sandboxes.CopyOutput(slave, result.Framework ?? _framework, result.TaskId, file, target, cancel);
                if (!isWhole) return $"{Sandboxes.DescribeCut(file)}; 'mesos logs {result.TaskId}' prints the rest";

                target.Flush(flushToDisk: File.Exists(path));
            }

            File.Move(draft, path, overwrite: true);
            return null;
        }
        finally
        {
            File.Delete(draft);
        }
    }
}
