using MesosOrleans.Tests.Agent.Containerizers;
using MesosOrleans.Tests.Agent.Launcher;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Agent.Guest;

/// <summary>Repeats tests on a kernel with cgroups v2, which this machine may not have.</summary>
[Collection(nameof(UnifiedHierarchyTests)), CollectionDefinition(nameof(UnifiedHierarchyTests), DisableParallelization = true)]
public sealed class UnifiedHierarchyTests
{
    [Fact]
    public Task Limits_exec_OOM_and_recovery_work_on_cgroups_v2() => Passes($"--filter-trait {KernelCgroups.Trait}={KernelCgroups.Core}");

    [Fact, Trait("Category", "Long")]
    public Task The_launcher_and_the_other_isolators_work_on_cgroups_v2() => Passes(Of(
        typeof(CgroupStoreTests), typeof(IsolationTests), typeof(TaskLauncherTests), typeof(TaskLauncherKillTests),
        typeof(TaskLauncherAgentLossTests), typeof(CgroupIsolationTests)));

    [Fact, Trait("Category", "Long")]
    public Task An_OCI_container_gets_the_weight_of_a_plain_task_on_cgroups_v2() =>
        Passes("--filter-class *.OciContainerTests --filter-method *Shares_and_quota*", "Containers");

    /// <summary>User-mode Linux counts the time of system calls as user time, so the test of system time would wait forever.</summary>
    private static string Of(params Type[] classes) => $"--filter-class {string.Join(' ', classes.Select(type => type.FullName))} "
        + $"--filter-not-trait {KernelCgroups.Trait}={KernelCgroups.OnlyV1} "
        + $"--filter-not-method *.{nameof(CgroupIsolationTests.Time_in_the_kernel_is_counted_as_such)}";

    private static Task Passes(string filter, string suite = "Agent") => GuestMachine.Passes(suite, filter);
}
