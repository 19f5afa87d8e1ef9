using MesosOrleans.Protocol;

namespace MesosOrleans.Tasks;

/// <summary>The part of a framework grain that decides who sees a task, because only it knows the framework's user.</summary>
[Alias("mesos.ITaskAccessGrain")]
internal interface ITaskAccessGrain : IGrainWithStringKey
{
    /// <summary>The ACL action that hides the task from the principal, or null.</summary>
    [Alias("HiddenBy")]
    Task<string?> HiddenBy(TaskSummary task, string principal);
}
