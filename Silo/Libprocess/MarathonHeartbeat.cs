using MesosOrleans.Frameworks;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;

namespace MesosOrleans.Silo.Libprocess;

/// <summary>
/// Marathon reconciles a made-up task as a heartbeat, and exits after 75 seconds without a message. The framework grain may need the
/// registrar or the database to answer, so the receiving silo answers too. No master gives an agent such an ID, so no task runs there.
/// </summary>
internal static class MarathonHeartbeat
{
    private const string TaskPrefix = "fake-marathon-pacemaker-task-", AgentPrefix = "fake-marathon-pacemaker-agent-";

    /// <summary>Returns null for any other call.</summary>
    public static StatusUpdateMessage? Answer(DriverRequest.Submit request, TimeProvider time)
    {
        if (request.Calls is not [DriverCall.Submit { Call: SchedulerCall.Reconcile { Tasks: [{ SlaveId: { } agent, TaskId: var task }] } }]
            || !task.Value.StartsWith(TaskPrefix, StringComparison.Ordinal)
            || !agent.Value.StartsWith(AgentPrefix, StringComparison.Ordinal))
        {
            return null;
        }

        var now = time.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0;
        var status = new TaskStatusMessage
        {
            TaskId = task,
            SlaveId = agent,
            State = ToldState.Lost,
            Source = TaskStatusSource.Master,
            Reason = TaskStatusReason.Reconciliation,
            Timestamp = now,
        };
        return new(new LibprocessUpdate(request.Framework, status, now) { SlaveId = agent }, null);
    }
}
