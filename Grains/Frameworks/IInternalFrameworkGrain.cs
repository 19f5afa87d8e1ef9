using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using Orleans.Concurrency;

namespace MesosOrleans.Frameworks;

/// <summary>A framework's calls that only silos make. Any silo forwards the messages of a libmesos driver here.</summary>
[Alias("mesos.IInternalFrameworkGrain")]
internal interface IInternalFrameworkGrain : IGrainWithStringKey
{
    /// <summary>Returns why the driver is refused, or null once the grain has answered it.</summary>
    [Alias("RegisterDriver")]
    Task<string?> RegisterDriver(DriverRegistration registration);

    /// <returns>
    /// <see cref="Receipt.Gone"/> if there is no such framework, and <see cref="Receipt.UnknownSession"/> if the sender is not its driver.
    /// </returns>
    [Alias("SubmitFromDriver")]
    Task<Receipt> SubmitFromDriver(string pid, string source, Batch<DriverCall> calls);

    /// <summary>Whether a message with this PID from this address is from the framework's registered driver.</summary>
    [Alias("IsDriver"), AlwaysInterleave]
    Task<bool> IsDriver(string pid, string source, string? key);

    /// <summary>The ACL action that hides the task from the principal, or null. Only this grain knows the framework's user.</summary>
    [Alias("HiddenBy")]
    Task<string?> HiddenBy(TaskSummary task, string principal);

    /// <summary>Throws as <see cref="IFrameworkGrain.KillTask"/> would for this principal, and kills nothing.</summary>
    [Alias("DemandKill")]
    Task DemandKill(TaskId task, string? asker);
}
