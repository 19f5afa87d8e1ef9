using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Http;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Sandboxes;

/// <summary>Notes the sizes of the running tasks' logs, for <c>mesos logs --since</c>.</summary>
internal sealed class LogTimesService(ExecutorService executors, LogTimes times, TimeProvider time) : BackgroundService
{
    private static readonly string[] Names = [SandboxPath.OutputName, SandboxPath.ErrorsName];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(LogTimes.Interval, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            Dictionary<string, long> sizes = [];
            foreach (var log in executors.Read(machine => machine.Table.LiveExecutors.SelectMany(LogsOf).ToList()))
            {
                if (RotatedFiles.Measure(log) is var (identity, size)) sizes[identity] = size;
            }

            times.Record(sizes, time.GetUtcNow());
        }
    }

    private static IEnumerable<SandboxAddress> LogsOf(AgentExecutor executor)
    {
        var sandbox = executor.Sandbox;
        var places = executor.Info.Type is ExecutorType.Default ? executor.Launched.Keys.Select(GroupPlace.Of) : [""];
        return
            from place in places
            from name in Names
            select new SandboxAddress(sandbox.Runs, Path.Combine(sandbox.Directory, place, name), sandbox.Directory);
    }
}
