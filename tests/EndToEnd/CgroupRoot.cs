using MesosOrleans.Tests.Support;

namespace MesosOrleans.Tests.EndToEnd;

/// <summary>A root cgroup for one agent, which is removed afterwards.</summary>
internal sealed class CgroupRoot : IAsyncDisposable
{
    private readonly string _name = $"mesos-test-{Guid.NewGuid():N}";

    public string Flag => $"--cgroups_root={_name}";

    /// <summary>Waits, because the agent's spare launchers end a moment after it.</summary>
    public async ValueTask DisposeAsync() => await Eventually.Holds("the cgroups are removed", async () =>
    {
        var script = $"cd /sys/fs/cgroup; for root in {_name} */{_name}; do [ ! -d $root ] || find $root -type d -delete || exit; done";
        await using var removal = TestProgram.StartCommand(["sh", "-c", script]);
        return await removal.Exit() == 0;
    });
}
