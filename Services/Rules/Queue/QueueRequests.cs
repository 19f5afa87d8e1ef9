using System.Collections.Immutable;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Services;

/// <summary>Answers users' questions about the queue and usage, and takes the operators' grants.</summary>
internal sealed class QueueRequests(SchedulerState state, DemandTable demands, WorkQueue queue, JobBook jobs, VolumeBook volumes)
{
    private const int MaxEntries = 1000;

    private readonly ServiceTable _table = state.Services;
    private readonly IServiceAccess _access = state.Access;

    public ImmutableArray<QueueGrant> Grants => state.Grants.All;

    public ServiceResult SetGrant(string role, QueueGrant? grant)
    {
        var services = _table.Services.Values.Select(service => (Work.Of(service.Definition), service.Definition.Priority));
        return state.Grants.Set(role, grant, services.Concat(jobs.Definitions.Select(job => (Work.Of(job), job.Priority))), _table.Turn);
    }

    public ImmutableArray<WorkUsage> ReadUsage(string? principal, DateTimeOffset since)
    {
        var copies = _table.Copies.Values.Where(copy => !copy.HasEnded).Select(UsageSpan.Of);
        var running = copies.Concat(jobs.Attempts.Select(attempt => UsageSpan.Of(attempt.Definition, attempt.Run)));
        var all = state.Usage.Read(since, running, _table.Now);
        return [.. all.Where(one => _access.Shows(principal, new() { Role = one.Key.Role, User = one.Key.User }))];
    }

    /// <summary>Lists first what lacks room, in the queue's order, and then what waits for something else.</summary>
    public QueueView Read(string? principal)
    {
        var ordered = demands.InOrder();
        var keys = ordered.Select(work => work.Key).ToHashSet();
        var contested = FindContested(ordered);
        var ranked = ordered.Index().Where(one => _access.Shows(principal, one.Item.Work.Task))
            .Select(one => EntryOf(one.Item) with { Position = one.Index + 1, IsContested = contested.Contains(one.Item.Key) });
        var services = _table.Services.Values
            .Where(service => service.Queue is not null && !keys.Contains(service.Id) && _access.Shows(principal, service.Definition.Task))
            .Select(EntryOf);
        var ofJobs = jobs.Read(null)
            .Where(job => !keys.Contains(RoomDemand.KeyOfJob(job.Definition.Id)) && _access.Shows(principal, job.Definition.Task))
            .Select(EntryOf);
        var others = services.Concat(ofJobs.OfType<QueueEntry>()).OrderByDescending(entry => entry.Priority).ThenBy(entry => entry.Since);
        var all = ranked.Concat(others).ToList();
        return new([.. all.Take(MaxEntries)], all.Count);
    }

    /// <summary>The keys of the work that has an equal of another role or principal behind it. Their shares decide.</summary>
    private static HashSet<string> FindContested(List<QueuedWork> ordered)
    {
        HashSet<string> contested = [];
        foreach (var equals in Enumerable.Reverse(ordered).GroupBy(work => work.Priority))
        {
            HashSet<string> roles = [];
            HashSet<(DemandKind Kind, string? Name)> principals = [];
            foreach (var work in equals)
            {
                roles.Add(work.Work.Task.Role);
                principals.Add((work.Kind, work.Principal));
                var hasRival = principals.Any(other => other.Kind == work.Kind && other.Name != work.Principal);
                if (roles.Count > 1 || hasRival) contested.Add(work.Key);
            }
        }

        return contested;
    }

    private static string? DescribeHolds(List<HoldState> holds)
    {
        if (holds is []) return null;

        var hosts = string.Join(", ", holds.Select(hold => hold.Record.Host).Distinct().Take(3)) + (holds.Count > 3 ? " and more" : "");
        var victims = holds.Sum(hold => hold.Record.Victims.Length);
        if (victims > 0) return $"it holds room on {hosts}, and preempts {Tasks(victims)}";

        var first = holds.MinBy(hold => hold.Awaited)!;
        if (first.Awaited == 0) return $"it holds room on {hosts}, so an offer should follow";

        var until = first.Record.ExpectedAt is { } expected ? $", by {expected:u} at the latest" : "";
        if (first.Record.PerTask.IsEmpty) return $"it waits for its role's quota, which {Tasks(first.Awaited)} will free{until}";

        var grant = first.LacksGrant ? "; to preempt another team, its role needs 'mesos queue allow ROLE --preempt_other_teams'" : "";
        return $"it holds room on {hosts}, and waits for {Tasks(first.Awaited)} there to end{until}{grant}";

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
            { IsRestored: true } or { State: JobRunState.Stopping } => 0,
            { Array: { Total: > 0 } counts } => counts.Waiting,
            { State: JobRunState.Waiting } => 1,
            _ => 0,
        };
    }

    private string? DescribeGuarantee(QueuedWork work) =>
        queue.IsBehindGuarantee(work.Key) ? "another role's guarantee keeps the room that it needs; see 'mesos quota'" : null;

    /// <summary>Work further back can start on the offers that such a service lets pass.</summary>
    private string? DescribeSpreading(QueuedWork work) =>
        _table.Find(work.Key)?.SpreadWait is { Until: not null } ? "it waits a moment for offers that spread its copies better" : null;

    private QueueEntry WithOperation(QueueEntry entry, QueuedWork work)
    {
        var operation = volumes.Show(RoomDemand.OperationOf(work.Key));
        var kind = OperationText.NameOf(operation.Request.Kind);
        var reason = $"the {kind} {operation.Id} waits: {entry.HoldReason ?? operation.WaitReason}";
        return entry with { Name = operation.Request.CopyName, OperationReason = reason };
    }

    private QueueEntry EntryOf(QueuedWork work)
    {
        var holds = queue.Holds.Of(work.Key);
        var all = work.IsJob ? EntryOf(jobs.Read(work.Name)[0])?.Tasks : null;
        var entry = new QueueEntry
        {
            Name = work.Name,
            IsJob = work.IsJob,
            Role = work.Work.Task.Role,
            Priority = work.Priority,
            Tasks = all ?? work.Tasks,
            Since = work.Since,
            HoldReason = DescribeHolds(holds) ?? DescribeGuarantee(work) ?? DescribeSpreading(work),
            HeldHosts = [.. holds.Select(hold => hold.Record.Host)],
        };
        return work.Kind == DemandKind.VolumeHelper ? WithOperation(entry, work) : entry;
    }
}
