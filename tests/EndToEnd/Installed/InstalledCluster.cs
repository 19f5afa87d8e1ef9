using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Networks;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Installed;

/// <summary>
/// A cluster as users get it: a release is installed on two machines with systemd, and started by the commands that <c>mesos init</c>
/// prints, with the shipped units and no further flag. The first machine has the silo and an agent, and the second an agent.
/// Root on the first is the operator. Ada and Bob are members of two teams, and have accounts there. The visitor has an account on both
/// machines, and no login. Tests share the cluster, one at a time, so each uses names of its own.
/// </summary>
public sealed class InstalledCluster : IAsyncLifetime
{
    /// <summary>The path of a <c>.deb</c> to install, in place of the programs that were built with the tests.</summary>
    public const string DebVariable = "TEST_INSTALLED_DEB";

    /// <summary>The test runner's arguments that choose the tests of this cluster.</summary>
    public const string Filter = "--filter-trait Cluster=installed";

    public const string Ada = "ada", Bob = "bob", Visitor = "visitor";
    public const string WorkDir = "/var/lib/mesos/silo";

    /// <summary>Values of variables that only the programs themselves should see.</summary>
    public const string SiloMarker = "planted-in-the-silos-variables", AgentMarker = "planted-in-the-agents-variables";

    private readonly TemporaryFolder _folder = new();
    private readonly List<SystemdMachine> _machines = [];
    private TestNetwork? _network;

    /// <summary>An image with PostgreSQL, Python, Redis, nginx and BusyBox, in a registry on the first machine.</summary>
    public string Image => $"{First.Address}:5000/tools:1";

    /// <summary>The folder that both machines have at <c>/srv/shared</c>.</summary>
    public string Shared => $"{_folder.Path}/shared";

    /// <summary>The token with which both agents have joined.</summary>
    public string Token { get; private set; } = "";

    internal IReadOnlyList<SystemdMachine> Machines
    {
        get
        {
            Assert.SkipUnless(TestNetwork.IsPossible, "a machine with systemd needs root");
            return _machines;
        }
    }

    internal SystemdMachine First => Machines[0];

    public async ValueTask InitializeAsync()
    {
        if (!TestNetwork.IsPossible) return;

        var shared = Directory.CreateDirectory(Shared).FullName;
        var install = await PrepareRelease(shared);
        _network = await TestNetwork.Start(2);
        _machines.Add(await SystemdMachine.Boot(_network.Machines[0], $"{_folder.Path}/first", shared));
        _machines.Add(await SystemdMachine.Boot(_network.Machines[1], $"{_folder.Path}/second", shared));
        await Task.WhenAll(_machines.Select(machine => SetUp(machine, install)));
        await Task.WhenAll(PushImage(), StartCluster());
        await AddMember(Ada, "shop");
        await AddMember(Bob, "ads");
    }

    /// <summary>Runs a script on the first machine, as the operator or as a member.</summary>
    public Task<string> Run(string script, string user = SystemdMachine.Root) => First.Run(script, user);

    public async Task<JsonNode> Json(string command, string user = SystemdMachine.Root) =>
        JsonNode.Parse(await Run($"{command} --json", user))!;

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_machines.Select(machine => machine.DisposeAsync().AsTask()));
        if (_network is not null) await _network.DisposeAsync();
        _folder.Dispose();
    }

    /// <summary>Puts the release where the machines see it, and returns the script that installs it.</summary>
    private static async Task<string> PrepareRelease(string shared)
    {
        File.Copy($"{SystemdMachine.Scripts}/image.sh", $"{shared}/image.sh");
        if (Environment.GetEnvironmentVariable(DebVariable) is { } deb)
        {
            File.Copy(deb, $"{shared}/mesos.deb");
            // The machine's programs are there, but dpkg's records of them are not.
            return "mkdir /var/lib/dpkg; dpkg --force-depends --install /srv/shared/mesos.deb";
        }

        var agent = Path.GetDirectoryName(NativeAgent.Prepared ?? TestProgram.PathOf("AgentHost"))!;
        await using var release = TestProgram.StartCommand([$"{SystemdMachine.Scripts}/release.sh", $"{shared}/release", agent]);
        Assert.True(await release.Exit() == 0, release.Output);
        return "/srv/shared/release/install.sh silo; /srv/shared/release/install.sh agent";
    }

    private async Task SetUp(SystemdMachine machine, string install)
    {
        await machine.AwaitBoot();
        await machine.Run($"""
            number=4000
            for user in svc-shop svc-ads {Ada} {Bob} {Visitor}; do
                useradd --uid=$((number += 1)) --user-group --create-home --key=HOME_MODE=0755 "$user"
            done
            printf '[[registry]]\nlocation = "{First.Address}:5000"\ninsecure = true\n' > /etc/containers/registries.conf
            {install}
            echo PLANTED={SiloMarker} >> /etc/mesos-orleans/silo
            printf PLANTED={AgentMarker} >> /etc/mesos-orleans/agent
            """);
    }

    private async Task PushImage()
    {
        await Run("""
            echo '{version: 0.1, storage: {filesystem: {rootdirectory: /var/lib/registry}}, http: {addr: ":5000"}}' > /etc/registry.yml
            systemd-run --unit=registry docker-registry serve /etc/registry.yml
            """);
        await Eventually.Holds("the registry listens", async () => (await First.Try("curl -fs http://127.0.0.1:5000/v2/")).Code == 0);
        await Run($"bash /srv/shared/image.sh {Image}");
    }

    private async Task StartCluster()
    {
        var printed = await Run($"mesos init --ip={First.Address} --work_dir={WorkDir} 2>&1");
        var lines = printed.Split('\n');
        Token = lines.Single(line => line.StartsWith("mesos agent --join=", StringComparison.Ordinal)).Split('=', 2)[1];
        await Run(lines.Single(line => line.Contains("restart mesos-silo", StringComparison.Ordinal)));
        var join = lines.Single(line => line.Contains("restart mesos-agent", StringComparison.Ordinal));
        await Task.WhenAll(_machines.Select(machine => machine.Run(join)));
    }

    private async Task AddMember(string name, string team)
    {
        var code = await Run($"mesos user add {name} --roles={team} --unix_users=svc-{team}");
        await Run($"echo '{code}' | mesos login", name);
    }
}

[CollectionDefinition(Name), Trait("Cluster", "installed")]
public sealed class SharedInstalledCluster : ICollectionFixture<InstalledCluster>
{
    public const string Name = "the installed cluster";
}
