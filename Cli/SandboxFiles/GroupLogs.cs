using MesosOrleans.Cli.Cluster;
using MesosOrleans.Tasks;

namespace MesosOrleans.Cli.SandboxFiles;

/// <summary>The tasks of a group whose logs <c>mesos logs GROUP</c> prints: each service's copies, and each job's last run.</summary>
internal sealed record GroupLogs(List<FoundTask> Tasks)
{
    /// <summary>Returns null unless the name is only a group's, and several of its services or jobs have tasks.</summary>
    public static GroupLogs? Find(StateDocument state, string name)
    {
        var works = TaskFinder.OfGroup(state, name).GroupBy(WorkNames.Of).ToList();
        if (works.Count < 2 || TaskFinder.OfWork(state, name, null) is [_, ..]) return null;

        return new([.. works.OrderBy(work => work.Key, StringComparer.Ordinal).SelectMany(Current)]);
    }

    public Task Follow(Func<ServiceLogs> newLogs, CancellationToken cancel)
    {
        var services = Tasks.Where(one => !TaskNames.Parse(one.Task.Id)!.Value.IsRun).Select(WorkNames.Of).Distinct();
        return Task.WhenAll(services.Select(service => newLogs().Follow(service!, endsWithCopy: false, cancel)));
    }

    private static IEnumerable<FoundTask> Current(IEnumerable<FoundTask> work)
    {
        var live = work.Where(one => one.IsLive).OrderBy(one => TaskNames.Parse(one.Task.Id)?.Number).ToList();
        return live is [] ? work.TakeLast(1) : live;
    }
}
