using System.Runtime.InteropServices;

namespace MesosOrleans.AgentHost;

/// <summary>How the agent's process ends. It listens for SIGUSR1 from its creation on, so a signal during startup is not lost.</summary>
internal sealed class AgentEnd : IDisposable
{
    private const PosixSignal SigUsr1 = (PosixSignal)10;

    private readonly TaskCompletionSource _leave = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PosixSignalRegistration _signal;

    public AgentEnd() => _signal = Handle(SigUsr1, () => _leave.TrySetResult());

    /// <summary>The exit code.</summary>
    public int Code { get; set; }

    /// <summary><c>--kill_tasks_on_exit</c>.</summary>
    public bool KillsTasks { get; init; }

    /// <summary>Completes on SIGUSR1: the agent must end its tasks and leave the cluster.</summary>
    public Task LeaveRequested => _leave.Task;

    /// <summary>Closing the terminal of <c>mesos local</c> sends SIGHUP to its agents, which must still end their tasks.</summary>
    public IDisposable? StopOnHangUp(Action stop) => KillsTasks ? Handle(PosixSignal.SIGHUP, stop) : null;

    /// <summary>The masters no longer listen to this agent.</summary>
    public bool IsExpelled { get; private set; }

    /// <summary>The agent has ended all tasks and given up its ID.</summary>
    public bool HasLeft { get; set; }

    public void Expel()
    {
        IsExpelled = true;
        _leave.TrySetResult();
    }

    public void Dispose() => _signal.Dispose();

    private static PosixSignalRegistration Handle(PosixSignal signal, Action action) => PosixSignalRegistration.Create(signal, context =>
    {
        context.Cancel = true;
        action();
    });
}
