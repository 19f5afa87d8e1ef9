namespace MesosOrleans.Services.Jobs;

/// <summary>Turns an array into what its job's history and the API show.</summary>
internal static class ArrayViews
{
    public const int MaxPageSize = 1000;

    /// <summary>Keeps a page with long lines well below the size of a message between silos.</summary>
    private const int MaxPageText = 1 << 20;

    /// <summary>The run of an array that is over.</summary>
    public static JobRun Conclude(ArrayRun array, DateTimeOffset now)
    {
        var counts = array.Counts;
        var run = array.Parent with { Array = counts };
        if (counts.Succeeded == counts.Total) return RunRules.End(run with { Message = null }, JobRunState.Succeeded, now);
        if (run.State == JobRunState.Stopping) return RunRules.End(run, JobRunState.Stopped, now);

        if (run.IsRestored)
        {
            var message = $"The cluster was restored from an older backup, so it is unknown how {counts.Total - counts.Succeeded} of "
                + $"{counts.Total} indices ended. 'mesos job retry {array.Record.JobId} --failed' runs them.";
            return RunRules.End(run with { Message = message, OutcomeUnknown = true }, JobRunState.Failed, now);
        }

        var first = array.Outcomes.All.Where(one => one.State != JobRunState.Succeeded).MinBy(one => one.Index);
        var summary = $"{counts.Total - counts.Succeeded} of {counts.Total} indices failed; index {first.Index}: {first.Message}";

        // The task of the first failure stands for the run, so that its output is shown with the problem.
        var failed = Describe(array, first.Index).Run;
        run = run with { Message = summary, TaskId = failed.TaskId, AgentId = failed.AgentId, FrameworkId = failed.FrameworkId };
        return RunRules.End(run, JobRunState.Failed, now);
    }

    public static IndexPage Read(ArrayRun array, JobLines lines, IndexQuery query)
    {
        List<IndexView> page = [];
        var text = 0;
        foreach (var index in array.Indices.From(query.From))
        {
            if (query.State is { } wanted && StateOf(array, index) != wanted) continue;
            if (page.Count >= query.Limit || text >= MaxPageText) return new([.. page], index, array.Definition.Task.Cmd);

            var line = lines.Find(array.Record.JobId, index);
            page.Add(Describe(array, index) with { Line = line });
            text += line?.Length ?? 0;
        }

        return new([.. page], null, array.Definition.Task.Cmd);
    }

    private static JobRunState StateOf(ArrayRun array, int index)
    {
        var pending = array.Parent.EndedAt is null ? JobRunState.Waiting : JobRunState.Skipped;
        return array.FindActive(index)?.State ?? array.FindOutcome(index)?.State ?? pending;
    }

    private static IndexView Describe(ArrayRun array, int index)
    {
        if (array.FindActive(index) is { } active) return new(active, null, null);

        var run = array.NewRun(index) with { State = StateOf(array, index) };
        if (array.FindOutcome(index) is not { } outcome) return new(run, null, null);

        run = run with
        {
            Attempts = outcome.Attempts,
            TaskId = outcome.Launches == 0 ? null : RunRules.TaskIdOf(array.Record.JobId, run, outcome.Launches).Value,
            AgentId = outcome.Place?.AgentId,
            Host = outcome.Place?.Host,
            FrameworkId = outcome.Place?.FrameworkId,
            Message = outcome.Message,
            OutcomeUnknown = outcome.IsUnknown,
        };
        return new(run, Math.Round(outcome.Seconds, 3), null) { HadOtherCmd = outcome.Round < array.Record.CmdSinceRound };
    }
}
