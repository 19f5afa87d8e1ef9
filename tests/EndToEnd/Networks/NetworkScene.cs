using System.Net;
using System.Text.RegularExpressions;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Containers.Running;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Networks;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Networks;

/// <summary>
/// A silo and an agent with the OCI backend, on a machine that is a network namespace. The test itself stands on another host.
/// </summary>
internal sealed partial class NetworkScene : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private TestNetwork? _network;
    private TestProgram? _silo, _agent;
    private string[] _flags = [];

    public TestMachine Machine => _network!.Machines[0];

    public TestProgram Agent => _agent!;

    public string Master => $"{Machine.Address}:5050";

    public string Folder => _folder.Path;

    /// <summary>A root filesystem with busybox.</summary>
    public string Image => $"file://{Folder}/root";

    public string Plugins => $"{Folder}/plugins";

    /// <summary>Flags can name the scene's folder as FOLDER, and its machine as ADDRESS.</summary>
    public static async Task<NetworkScene> Start(params string[] agentFlags)
    {
        Assert.SkipUnless(TestNetwork.IsPossible, "network namespaces need root");
        var scene = new NetworkScene();
        try
        {
            await scene.Build(agentFlags);
            return scene;
        }
        catch
        {
            await scene.DisposeAsync();
            throw;
        }
    }

    public static NetworkInfo On(string network, params (uint Host, uint Container)[] ports) => new()
    {
        Name = network,
        PortMappings = [.. ports.Select(port => new PortMapping { HostPort = port.Host, ContainerPort = port.Container })],
    };

    /// <summary>A task whose resources have the mapped host ports.</summary>
    public static TaskInfo TaskOn(string id, string command, string? image, params NetworkInfo[] networks)
    {
        var ports = networks.SelectMany(network => network.PortMappings).Select(one => $"{one.HostPort}-{one.HostPort}").ToList();
        return TestFramework.Command(id, command, "cpus:0.1;mem:32" + (ports.Count == 0 ? "" : $";ports:[{string.Join(',', ports)}]")) with
        {
            Container = new ContainerInfo
            {
                Type = ContainerType.Mesos,
                NetworkInfos = [.. networks],
                Mesos = image is null ? null : new() { Image = new() { Type = ImageType.Docker, Docker = new(image) } },
            },
        };
    }

    /// <summary>Writes a configuration file. Single quotes stand for double ones, and LEASES for the scene's IPAM directory.</summary>
    public void Define(string file, string json) =>
        _folder.File($"cni/{file}", json.Replace('\'', '"').Replace("LEASES", $"{Folder}/leases", StringComparison.Ordinal));

    public Task<TestFramework> Subscribe(bool checkpoint = true) =>
        TestFramework.Subscribe(Master, new FrameworkInfo
        {
            Name = "test",
            User = "root",
            Checkpoint = checkpoint,
            Capabilities = [new(FrameworkCapabilityType.GpuResources)],
        });

    /// <summary>Starts the agent, also again after its end. It does not wait until the agent is ready.</summary>
    public async Task BeginAgent()
    {
        if (_agent is not null) await _agent.DisposeAsync();
        _agent = Begin("AgentHost",
        [
            $"--master={Master}", "--registration_backoff_factor=50ms", "--kill_tasks_on_exit", "--executor_reregistration_timeout=15secs",
            "--image_providers=docker", $"--docker_store_dir={Folder}/store", $"--network_bridge_lease_dir={Folder}/leases",
            $"--network_cni_config_dir={Folder}/cni", $"--network_cni_plugins_dir={Plugins}:/usr/lib/cni",
            .. _flags.UnionBy(["--resources=cpus:8;mem:8192"], flag => flag.Split('=')[0]),
        ]);
    }

    public async Task StartAgent()
    {
        await BeginAgent();
        await Agent.Line("agent ready: ");
    }

    public async Task RestartAgent(params string[] moreFlags)
    {
        Agent.Signal("TERM");
        await Agent.Exit();
        _flags = [.. _flags, .. moreFlags];
        await StartAgent();
    }

    /// <summary>Runs a shell command on the machine, and returns its output.</summary>
    public async Task<string> Shell(string command)
    {
        await using var shell = TestProgram.StartCommand([.. Machine.Enter, "sh", "-c", command]);
        Assert.True(await shell.Exit() == 0, shell.Output);
        return shell.Printed;
    }

    /// <summary>Waits until a port of the machine answers this other host, and returns the page.</summary>
    public async Task<string> Page(int port, string path = "")
    {
        string? page = null;
        await Eventually.Holds($"port {port} answers with /{path}", async () =>
        {
            try
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{Machine.Address}:{port}/{path}");
                request.Headers.ConnectionClose = true;
                using var answer = await MarathonClient.Http.SendAsync(request);
                page = await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
                return true;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        });
        return page!.Trim();
    }

    /// <summary>Each address, rule, device, mount and record that belongs to a container.</summary>
    public async Task<List<string>> Taken()
    {
        var records = $"{Folder}/AgentHost/meta/networks";
        return
        [
            .. Directory.GetFiles($"{Folder}/leases", "*", SearchOption.AllDirectories)
                .Where(path => IPAddress.IsValid(Path.GetFileName(path))),
            .. (await Shell("iptables-save; ip -o link")).Split('\n').Where(line => OfContainer().IsMatch(line)),
            .. (await File.ReadAllLinesAsync("/proc/self/mountinfo")).Where(line => line.Contains(Folder, StringComparison.Ordinal)),
            .. Directory.Exists(records) ? Directory.GetDirectories(records) : [],
        ];
    }

    public async Task NothingIsTaken()
    {
        try
        {
            await Eventually.Holds("nothing is taken", async () => await Taken() is []);
        }
        catch (TimeoutException)
        {
            Assert.Fail($"still taken:\n{string.Join('\n', await Taken())}\n{Agent.Errors}");
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_agent is not null)
        {
            // A running agent ends its tasks, and releases their networks.
            if (_agent.HasExited) await StartAgent();
            _agent.Signal("TERM");
            await _agent.Exit();

            // It waits only some seconds for that. On a busy machine, a clean-up must do the rest.
            if (await HasMounts())
            {
                _flags = [.. _flags, "--recover=cleanup"];
                await BeginAgent();
                await _agent.Exit();
            }

            await _agent.DisposeAsync();
        }

        if (_silo is not null) await _silo.DisposeAsync();
        if (_network is not null) await _network.DisposeAsync();
        _folder.Dispose();
    }

    private async Task<bool> HasMounts() =>
        (await File.ReadAllTextAsync("/proc/self/mountinfo")).Contains($"{Folder}/AgentHost/meta/networks/", StringComparison.Ordinal);

    [GeneratedRegex("CNI-(DN-)?[0-9a-f]{20}|: veth")]
    private static partial Regex OfContainer();

    private async Task Build(string[] flags)
    {
        File.SetUnixFileMode(Folder, File.GetUnixFileMode(Folder) | UnixFileMode.OtherExecute);
        foreach (var name in new[] { "cni", "plugins", "leases" }) Directory.CreateDirectory($"{Folder}/{name}");
        RootFilesystem.Make($"{Folder}/root");
        _network = await TestNetwork.Start(1);
        _flags = Array.ConvertAll(flags, flag =>
            flag.Replace("FOLDER", Folder, StringComparison.Ordinal).Replace("ADDRESS", Machine.Address, StringComparison.Ordinal));
        _silo = Begin("Silo", ["--allocation_interval=100ms"]);
        await StartAgent();
    }

    private TestProgram Begin(string program, string[] flags) => TestProgram.StartOn(Machine, program,
        [$"--ip={Machine.Address}", $"--hostname={Machine.Address}", "--insecure", $"--work_dir={Folder}/{program}", .. flags]);
}
