using MesosOrleans.Cli.Cluster;
using MesosOrleans.Connection;

namespace MesosOrleans.Cli.SandboxFiles;

/// <summary>Tells a command that follows a file when to stop. The file comes from the agent, so a silo's restart must not end it.</summary>
internal sealed class TaskEndWatch(MasterHttp master, FoundTask task, CancellationToken cancel)
{
    /// <summary>A restarted silo knows a task only once its agent has registered again.</summary>
    private static readonly TimeSpan UnknownTimeout = TimeSpan.FromMinutes(1);

    private long? _unknownSince;
    private bool _isOutage;

    public async Task<bool> HasEnded()
    {
        if (!task.IsLive) return true;

        try
        {
            var listed = TaskFinder.All(await master.State(cancel), null)
                .Where(one => one.Framework.Id == task.Framework.Id && one.Task.Id == task.Task.Id).ToList();
            (_isOutage, _unknownSince) = (false, listed.Count > 0 ? null : _unknownSince ?? TimeProvider.System.GetTimestamp());
            return _unknownSince is { } since ? TimeProvider.System.GetElapsedTime(since) > UnknownTimeout : !listed.Any(one => one.IsLive);
        }
        catch (MasterUnreachableException)
        {
            if (!_isOutage) await Console.Error.WriteLineAsync("the masters do not answer; still following the file on its agent");
            (_isOutage, _unknownSince) = (true, null);
            return false;
        }
    }
}
