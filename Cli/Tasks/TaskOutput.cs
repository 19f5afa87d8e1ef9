using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.SandboxFiles;
using MesosOrleans.Connection;
using MesosOrleans.Following;
using MesosOrleans.Protocol;

namespace MesosOrleans.Cli.Tasks;

/// <summary>Copies one log of a task while the task runs.</summary>
internal sealed class TaskOutput(Sandboxes sandboxes, SlaveHttp slaves, SlaveId slave, string path, Stream target, Action onGap)
{
    private const int AttemptsAfterEnd = 10;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Returns when the task has ended and its log is copied.</summary>
    public async Task Copy(Task ended, CancellationToken cancel)
    {
        LogReader? reader = null;
        for (var attempts = 0; ;)
        {
            var isLast = ended.IsCompleted;
            try
            {
                var position = reader?.Position;
                reader = new LogReader(slaves.Log(slave.Value, await sandboxes.AddressOf(slave, cancel), path));
                reader.Position = position ?? reader.Position;
                await reader.CopyTo(target, onGap, cancel);
                if (isLast) return;
            }
            catch (FileNotFoundException) when (isLast)
            {
                // The task failed before it had a log.
                return;
            }
            catch (Exception e) when (e is IOException or MasterUnreachableException)
            {
                // The log may not exist yet, or the agent may be restarting.
                if (isLast && ++attempts == AttemptsAfterEnd) throw;
                if (isLast) sandboxes.Forget(slave);
            }

            var pause = Task.Delay(PollInterval, cancel);
            await (isLast ? pause : Task.WhenAny(pause, ended));
            cancel.ThrowIfCancellationRequested();
        }
    }
}
