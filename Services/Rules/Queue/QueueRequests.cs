using System.Collections.Immutable;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Services;

/// <summary>Answers users' questions about the queue and usage, and takes the operators' grants.</summary>
internal sealed class QueueRequests(WorkQueue queue, ServiceTable table, JobBook jobs, QueueGrants grants, IServiceAccess access)
{
    private const int MaxEntries = 1000;

    public ImmutableArray<QueueGrant> Grants => grants.All;

    public ServiceResult SetGrant(string role, QueueGrant? grant)
    {
        var services = table.Services.Values.Select(service => (Work.Of(service.Definition), service.Definition.Priority));
        return grants.Set(role, grant, services.Concat(jobs.Definitions.Select(job => (Work.Of(job), job.Priority))), table.Turn);
    }

    public ImmutableArray<WorkUsage> ReadUsage(string? principal, DateTimeOffset since)
    {
        var copies = table.Copies.Values.Where(copy => !copy.HasEnded).Select(UsageSpan.Of);
        var running = copies.Concat(jobs.Attempts.Select(attempt => UsageSpan.Of(attempt.Definition, attempt.Run)));
        var all = table.Usage.Read(since, running, table.Now);
        return [.. all.Where(one => access.Shows(principal, new() { Role = one.Key.Role, User = one.Key.User }))];
    }

    /// <summary>Lists first what lacks room, in the queue's order, and then what waits for something else.</summary>
    public QueueView Read(string? principal)
    {
        var ordered = queue.InOrder();
        var keys = ordered.Select(work => work.Key).ToHashSet();
        var ranked = ordered.Index().Where(one => access.Shows(principal, one.Item.Work.Task)).Select(one => EntryOf(one.Item, one.Index));
        var services = table.Services.Values
            .Where(service => service.Queue is not null && !keys.Contains(service.Id) && access.Shows(principal, service.Definition.Task))
            .Select(EntryOf);
        var ofJobs = jobs.Read(null)
            .Where(job => !keys.Contains(Holding.KeyOfJob(job.Definition.Id)) && access.Shows(principal, job.Definition.Task))
            .Select(EntryOf);
        var others = services.Concat(ofJobs.OfType<QueueEntry>()).OrderByDescending(entry => entry.Priority).ThenBy(entry => entry.Since);
        var all = ranked.Concat(others).ToList();
        return new([.. all.Take(MaxEntries)], all.Count);
    }

    private static string? DescribeHolds(List<HoldState> holds)
    {
        if (holds is []) return null;

        var hosts = string.Join(", ", holds.Select(hold => hold.Record.Host).Distinct().Take(3)) + (holds.Count > 3 ? " and more" : "");
        var victims = holds.Sum(hold => hold.Record.Victims.Length);
        if (victims > 0) return $"it holds room on {hosts}, and preempts {Tasks(victims)} there";

        var first = holds.MinBy(hold => hold.Awaited)!;
        if (first.Awaited == 0) return $"it holds room on {hosts}, so an offer should follow";

        var until = first.Record.ExpectedAt is { } expected ? $", by {expected:u} at the latest" : "";
        return $"it holds room on {hosts}, and waits for {Tasks(first.Awaited)} there to end{until}";

        static string Tasks(int count) => count == 1 ? "1 task" : $"{count} tasks";
    }

    private static QueueEntry EntryOf(ServiceState service) => new()
    {
        Name = service.Id[1..],
        Role = service.Definition.Task.Role,
        Priority = service.Definition.Priority,
        Tasks = service.Queue!.Count,
        Since = service.Queue.Since,
    };

    private static QueueEntry? EntryOf(Job job)
    {
        var waiting = job.Active.Where(run => WaitingTasks(run) > 0).ToList();
        return waiting is [] ? null : new()
        {
            Name = job.Definition.Id,
            IsJob = true,
            Role = job.Definition.Task.Role,
            Priority = job.Definition.Priority,
            Tasks = waiting.Sum(WaitingTasks),
            Since = waiting.Min(run => run.PlannedAt),
        };

        static int WaitingTasks(JobRun run) => run switch
        {
            { Array: { Total: > 0 } counts } => counts.Waiting,
            { State: JobRunState.Waiting } => 1,
            _ => 0,
        };
    }

    private QueueEntry EntryOf(QueuedWork work, int index)
    {
        var holds = queue.Holds.Of(work.Key);
        var all = work.Rank.IsJob ? EntryOf(jobs.Read(work.Name)[0])?.Tasks : null;
        return new()
        {
            Name = work.Name,
            IsJob = work.Rank.IsJob,
            Role = work.Work.Task.Role,
            Priority = work.Rank.Priority,
            Tasks = all ?? work.Tasks,
            Since = work.Since,
            Position = index + 1,
            HoldReason = DescribeHolds(holds),
            HeldHosts = [.. holds.Select(hold => hold.Record.Host)],
        };
    }
}
