using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.Flags;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Agent.Containerizers;

public sealed class DefaultLimitsTests : IDisposable
{
    private readonly TemporaryFolder _work = new();

    public DefaultLimitsTests() => Assert.SkipUnless(Environment.IsPrivilegedProcess, "Cgroups need root.");

    public void Dispose() => _work.Dispose();

    [Theory, Trait(KernelCgroups.Trait, KernelCgroups.Core)]
    [InlineData("", "cgroups/cpu,cgroups/mem", 0)]
    [InlineData("--isolation=filesystem/shared", "filesystem/shared,cgroups/cpu,cgroups/mem", 0)]
    [InlineData("--isolation=cgroups/mem", "cgroups/mem,cgroups/cpu", 0)]
    [InlineData("--isolation=cgroups", "cgroups", 0)]
    [InlineData("--isolation=posix/cpu", "posix/cpu,cgroups/mem", 1)]
    [InlineData("--isolation=process", "process", 2)]
    [InlineData("--isolation=external --containerizer_path=x", "external", 0)]
    [InlineData("--no-enforce_limits", "posix/cpu,posix/mem", 0)]
    [InlineData("--cgroups_hierarchy=/no/such/folder", "posix/cpu,posix/mem", 2)]
    public void The_default_of_the_cluster_fills_in_what_the_flags_leave_open(string flags, string isolation, int warnings)
    {
        using var limits = Apply(flags);

        Assert.Equal(isolation, limits.Flags.Shown["isolation"]);
        Assert.Equal(warnings, limits.Warnings.Length);
    }

    [Fact]
    public void The_root_lasts_through_changes_of_flags_and_its_cgroups_go_with_the_agent()
    {
        var root = RootOf("");

        Assert.StartsWith("mesos_agent_", root, StringComparison.Ordinal);
        Assert.False(Directory.Exists(KernelCgroups.Layout(root).RootOf("memory")));
        Assert.Equal(root, RootOf("--no-enforce_limits --isolation=cgroups"));
        Assert.Equal("mine", RootOf("--isolation=cgroups --cgroups_root=mine"));
    }

    [Fact]
    public void An_agent_that_had_cgroups_before_keeps_the_root_of_its_tasks()
    {
        Directory.CreateDirectory($"{_work.Path}/meta/slaves");

        Assert.Equal("mesos", RootOf("--isolation=cgroups"));
    }

    [Fact]
    public void A_damaged_name_of_the_root_is_refused()
    {
        _work.File(DefaultLimits.RootFile, "\n");

        Assert.Contains("does not name a cgroup", Assert.Throws<IsolatorException>(() => Apply("")).Message, StringComparison.Ordinal);
    }

    private string RootOf(string flags)
    {
        using var limits = Apply(flags);
        return limits.Flags.Get(IsolationFlags.CgroupsRoot);
    }

    private DefaultLimits Apply(string flags) => DefaultLimits.Apply(
        AgentFlags.Set.Parse($"--master=localhost:5050 {flags}".Split(' ', StringSplitOptions.RemoveEmptyEntries)), _work.Path,
        clusterEnforces: true);
}
