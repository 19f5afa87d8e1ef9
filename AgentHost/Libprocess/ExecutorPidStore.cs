using System.Text;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Libprocess;

/// <summary>Keeps the PID of a libmesos executor with its run's checkpoints, because a restarted agent has to speak first.</summary>
internal sealed partial class ExecutorPidStore(CheckpointStore checkpoints, ILogger<ExecutorPidStore> log)
{
    public void Write(SlaveId slave, AgentExecutor executor, Pid pid)
    {
        var path = PathOf(slave, executor);
        try
        {
            // Only the runs that outlive the agent have a directory.
            if (Directory.Exists(Path.GetDirectoryName(path)))
            {
                CheckpointFileStore.Replace(path, Encoding.ASCII.GetBytes(pid.ToString()));
            }
        }
        catch (IOException e)
        {
            LogUnusable(executor.Id, path, e.Message);
        }
    }

    public Pid? Read(SlaveId slave, AgentExecutor executor)
    {
        var path = PathOf(slave, executor);
        try
        {
            return File.Exists(path) ? Pid.Parse(File.ReadAllText(path)) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            LogUnusable(executor.Id, path, e.Message);
            return null;
        }
    }

    private string PathOf(SlaveId slave, AgentExecutor executor) =>
        Path.Combine(checkpoints.RunDirectory(slave, new RunKey(executor.Framework.Id, executor.Id, executor.Container)), "libprocess.pid");

    [LoggerMessage(6220, LogLevel.Warning, "Executor {Executor} cannot reconnect to a restarted agent without {Path}: {Reason}")]
    private partial void LogUnusable(ExecutorId executor, string path, string reason);
}
