using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Machines;

/// <summary>Machines m0 and m1 under <c>--repair=act</c>. A machine's probe fails while the file <c>sick</c> is in its folder.</summary>
public sealed class RepairCluster : IAsyncLifetime
{
    private const string Acls = """{"drain_agents": [{"principals": {"values": ["bob"]}, "agents": {"type": "NONE"}}]}""";

    private readonly TemporaryFolder _folder = new();

    public TestCluster Cluster { get; private set; } = null!;

    internal MachinesApi Api => new(Cluster.Master);

    public string PathOf(string name) => Path.Combine(_folder.Path, name);

    public async ValueTask InitializeAsync()
    {
        ShellScript.Write(PathOf("silo"), "cure", "echo cure >>../$ACTION_MACHINE/log; rm -rf ../$ACTION_MACHINE/sick");
        Cluster = await TestCluster.Start(
            0, $"--credentials={GuardedCluster.Write(_folder.Path)}", $"--acls={Acls}", "--repair=act", "--repair_actions=try,cure",
            "--machine_probation=0secs", $"--silo_actions_dir={PathOf("silo")}", "--allocation_interval=100ms");
        foreach (var name in (string[])["m0", "m1"])
        {
            var (actions, probes) = (PathOf($"{name}/actions"), PathOf($"{name}/probes"));
            ShellScript.Write(actions, "try", "echo try >>../log; echo no luck; exit 1");
            ShellScript.Write(probes, "fan", "[ ! -e ../sick ] || { echo stuck; exit 1; }");
            await Cluster.StartAgent($"--hostname={name}", $"--actions_dir={actions}", $"--probes_dir={probes}", "--probe_interval=1secs");
            await Api.Shows(name, "state", "up");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        _folder.Dispose();
    }
}
