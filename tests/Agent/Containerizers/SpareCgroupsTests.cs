using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Tests.Support;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Agent.Containerizers;

/// <summary>Real memory cgroups of version 1, which need root; their time stands.</summary>
[Trait(KernelCgroups.Trait, KernelCgroups.OnlyV1)]
public sealed class SpareCgroupsTests : IAsyncDisposable
{
    private const string Hungry = "x=$(head -c 200000000 /dev/zero | tr '\\0' x)";

    private readonly FakeTimeProvider _time = new();
    private readonly OomWatchService _watch = new();
    private readonly ContainerScene _scene;
    private readonly Fifo _go;

    public SpareCgroupsTests()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess && KernelCgroups.Version == CgroupVersion.V1, "needs root and cgroups of version 1");
        _scene = new ContainerScene("cgroups/mem");
        var spares = new SpareCgroupsService(_scene.Layout, _time);
        _scene.Isolators = new IsolatorSet([new CgroupFreezerIsolator(_scene.Layout), new CgroupMemIsolator(_scene.Layout, _watch, spares)]);
        _go = new Fifo(_scene.Directory, "go");
    }

    private string[] Spares => Directory.GetDirectories(_scene.Layout.RootOf("memory"), "spare-*");

    public async ValueTask DisposeAsync()
    {
        _go.Dispose();
        await _scene.DisposeAsync();
        _watch.Dispose();
    }

    [Fact]
    public async Task The_next_container_has_the_cgroup_under_its_own_name_with_its_own_limit_and_peak_and_dies_beyond_that()
    {
        await Eventually.Holds("one is kept", async () => await IsKeptAfter("x=$(head -c 20000000 /dev/zero | tr '\\0' x)"));
        var next = await _scene.Launch($"read x < {_go.Path}; cat /proc/self/cgroup; ({Hungry}); exec sleep 600", "cpus:1;mem:32");

        Assert.Empty(Spares);
        Assert.Equal($"{32 << 20}", _scene.Controls(next, "memory", "memory.limit_in_bytes"));
        Assert.InRange(ControlText.Number(_scene.Controls(next, "memory", "memory.max_usage_in_bytes"))!.Value, 0ul, 10_000_000ul);
        _go.WriteLine("go");
        Assert.True((await next.Ended).IsLimitation);
        Assert.Contains(KernelCgroups.Membership(_scene.Layout, "memory", next.Id.Value), _scene.Output(next), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"({Hungry})")]
    [InlineData("head -c 8000000 /dev/zero > left")]
    [InlineData("mkdir $cgroup/nested")]
    [InlineData("echo 1 > $cgroup/memory.oom_control")]
    public async Task One_that_is_not_as_good_as_new_is_removed(string command) => Assert.False(await IsKeptAfter(command));

    [Fact]
    public async Task One_that_was_in_use_for_long_is_removed() =>
        Assert.False(await IsKeptAfter("true", () => _time.Advance(SparesService<string>.Short * 2)));

    [Fact]
    public async Task None_stays_when_the_stream_is_over_or_after_a_container_that_ran_alone()
    {
        await Eventually.Holds("one is kept", () => IsKeptAfter("true"));
        _time.Advance(SparesService<string>.Patience);
        Assert.Empty(Spares);

        await (await _scene.Launch("true")).Ended;
        Assert.Empty(Spares);
    }

    [Fact]
    public async Task None_stays_when_the_agent_ends()
    {
        await Eventually.Holds("one is kept", () => IsKeptAfter("true"));
        _scene.Isolators.Dispose();
        Assert.Empty(Spares);
    }

    /// <summary>Runs a command to its end while another container comes, and stays.</summary>
    private async Task<bool> IsKeptAfter(string command, Action? meanwhile = null)
    {
        var container = await _scene.Launch(_scene.Spec("memory", cgroup => $"cgroup={cgroup}; read x < {_go.Path}; {command}", "cpus:1;mem:128"));
        await _scene.Launch("exec sleep 600");
        meanwhile?.Invoke();
        _go.WriteLine("go");
        await container.Ended;
        Assert.False(Directory.Exists(_scene.Layout.Of("memory", container.Id)));
        return Spares.Length > 0;
    }
}
