using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;

namespace MesosOrleans.Frameworks;

/// <summary>Which calls of a framework need to wait only once for a slave.</summary>
internal sealed class RepeatedCalls : Repeats<FrameworkCall>
{
    protected override bool HasSubject(FrameworkCall item, out FrameworkCall subject)
    {
        subject = item is FrameworkCall.Kill kill ? new FrameworkCall.Kill(kill.TaskId) : item;
        return item is FrameworkCall.Kill or FrameworkCall.Acknowledge or FrameworkCall.ShutdownExecutor;
    }

    protected override IEnumerable<FrameworkCall> RenewedBy(FrameworkCall item)
    {
        foreach (var task in item is FrameworkCall.Accept accept ? accept.Tasks : [])
        {
            yield return new FrameworkCall.Kill(task.TaskId);
            yield return new FrameworkCall.ShutdownExecutor(task.Executor?.ExecutorId ?? new ExecutorId(task.TaskId.Value));
        }
    }
}
