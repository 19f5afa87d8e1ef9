using MesosOrleans.Api;
using MesosOrleans.Cli.Batch;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Cli.Services;
using MesosOrleans.Cli.Tasks;
using MesosOrleans.Flags;
using MesosOrleans.Http;
using MesosOrleans.Protocol;

namespace MesosOrleans.Cli.Jobs;

/// <summary><c>mesos job logs</c> and <c>mesos job collect</c>. Both read the sandboxes that the scheduler's records name.</summary>
internal static class RunOutputs
{
    public static readonly Flag<int?> Index =
        Flag.OptionalValue("index", FlagKinds.Integer(0, int.MaxValue, 1), "Only this index, or this line of a batch.")
            .FromCommandLineOnly();

    public static readonly Flag<bool> Failed = Flag.Bool("failed", false, "Only the indices that have failed.").FromCommandLineOnly();

    public static readonly Flag<bool> Stderr = Flag.Bool("stderr", false, "Prints standard error instead.").FromCommandLineOnly();

    public static readonly Flag<string?> Out = Flag.Optional("out", FlagKinds.Path,
        "Directory for 0001.out, 0001.err and so on (by index) and summary.tsv. Defaults to ./mesos-batch-NAME-RUN.").FromCommandLineOnly();

    public static async Task Logs(ServiceSession session)
    {
        if (session.Values.IsGiven(ClusterFlags.Json)) throw new FlagException("the output is the tasks' own: leave out --json");

        var runs = JobRuns.Named(session);
        var run = (await runs.Choose()).Read<RunAnswer>();
        var isOne = run.Array is null || session.Values.IsGiven(Index);
        using var sandboxes = new Sandboxes(session.Master);
        await using var output = OutputStream.OpenOutput();
        var missing = 0;
        await foreach (var task in ChooseTasks(session, runs, run))
        {
            if (!await Print(session, sandboxes, task, isOne, output)) missing++;
        }

        if (missing == 0) return;

        throw new CliException(isOne ? "the output is not whole" : $"the output of {missing} of the indices could not be read whole");
    }

    public static async Task Collect(ServiceSession session)
    {
        var runs = JobRuns.Named(session);
        var run = (await runs.Choose()).Read<RunAnswer>();
        if (run.Array is null) throw CliException.Refusal(
            RefusalCodes.Invalid, $"run {run.Id} has no indices; 'mesos job logs {run.JobId}' prints its output");

        if (!await Collect(session, runs, run, session.Values.Get(Out)))
        {
            throw new CliException(run.EndedAt is null
                ? $"run {run.Id} is still active; 'mesos job wait {run.JobId}' waits for the rest"
                : $"not every index has succeeded with its output; 'mesos job retry {run.JobId} --failed' runs the failed ones again");
        }
    }

    /// <summary>Writes the outputs and the summary as an attached batch does. Returns whether all indices are there and good.</summary>
    public static async Task<bool> Collect(ServiceSession session, JobRuns runs, RunAnswer run, string? path)
    {
        var command = await runs.CommandOf(run);
        var indices = await runs.Indices(run).ToListAsync(session.Cancel);
        var results = indices.Select(index => ResultOf(index, command)).OfType<BatchResult>().ToList();
        var location = Directory.CreateDirectory(path ?? $"mesos-batch-{run.JobId.Replace('/', '-')}-{run.Id}").FullName;
        var directory = new OutputDirectory(location, indices[^1].Index);
        directory.Claim(results.Select(result => new OutputSource(result.Line, $"{result.Framework}/{result.TaskId}")));
        using var sandboxes = new Sandboxes(session.Master);
        var outputs = new BatchOutputs(sandboxes, new FrameworkId(""), directory, TimeSpan.Zero, session.Cancel);
        try
        {
            foreach (var result in results)
            {
                outputs.Add(result);
            }

            await outputs.Finish();
        }
        finally
        {
            var seconds = ((run.EndedAt ?? TimeProvider.System.GetUtcNow()) - run.PlannedAt).TotalSeconds;
            await outputs.Summarize(indices.Count, seconds, session.Values.Get(ClusterFlags.Json));
        }

        return outputs.Results().Count(result => result.IsGood) == indices.Count;
    }

    /// <summary>Returns false if the task has output that could not be read whole.</summary>
    private static async Task<bool> Print(ServiceSession session, Sandboxes sandboxes, IndexAnswer task, bool isOne, Stream output)
    {
        if (task is not { TaskId: { } id, AgentId: { } agent, FrameworkId: { } framework })
        {
            if (isOne) throw new CliException($"there is no output, because no task has started: it is {task.State}");
            return true;
        }

        if (!isOne) ServiceSession.Report($"==> index {task.Index}: {task.State} <==");
        try
        {
            var file = session.Values.Get(Stderr) ? "stderr" : "stdout";
            var isWhole = await sandboxes.CopyOutput(new(agent), new(framework), new(id), file, output, session.Cancel);
            if (!isWhole) ServiceSession.Report(Sandboxes.DescribeCut(file));

            return isWhole;
        }
        catch (IOException e) when (!isOne)
        {
            ServiceSession.Report($"index {task.Index}: no output: {e.Message}");
            return false;
        }
    }

    private static async IAsyncEnumerable<IndexAnswer> ChooseTasks(ServiceSession session, JobRuns runs, RunAnswer run)
    {
        var wanted = session.Values.Get(Index);
        var state = session.Values.Get(Failed) ? "failed" : null;
        if (run.Array is null)
        {
            if (wanted is not null || state is not null)
            {
                throw new FlagException($"run {run.Id} has no indices: leave out --index and --failed");
            }

            yield return new(0, run.State, run.Attempts, null, run.TaskId, run.AgentId, run.Host, run.FrameworkId, null, false, null);
        }
        else if (wanted is { } index)
        {
            var found = await runs.Indices(run, state, index, limit: 1).FirstOrDefaultAsync(session.Cancel);
            yield return found?.Index == index ? found : throw CliException.Refusal(
                RefusalCodes.NotFound, $"run {run.Id} has no {state ?? "such"} index {index}");
        }
        else
        {
            await foreach (var one in runs.Indices(run, state))
            {
                yield return one;
            }
        }
    }

    /// <summary>Null for an index that has not ended.</summary>
    private static BatchResult? ResultOf(IndexAnswer index, string command)
    {
        TaskState? ended = index.State switch
        {
            "succeeded" => TaskState.Finished,
            "failed" => index.OutcomeUnknown ? TaskState.Lost : TaskState.Failed,
            "stopped" => TaskState.Killed,
            _ => null,
        };
        if (ended is not { } state) return null;

        var task = new TaskId(index.TaskId ?? "");
        var code = TaskEnd.CodeOf(new() { TaskId = task, State = state, Message = index.Message });
        SlaveId? agent = index.AgentId is null ? null : new SlaveId(index.AgentId);
        var text = index.Line ?? (index.HadOtherCmd ? "(the command before the retry)" : command);
        return new(new(index.Index, text), task, state, code, index.Seconds, agent, index.Attempts, index.Message)
        {
            Framework = new FrameworkId(index.FrameworkId ?? ""),
        };
    }
}
