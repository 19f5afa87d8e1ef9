using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;

namespace MesosOrleans.Tests.EndToEnd.Deployment;

/// <summary>Two silos and two agents, each of the release before this one until it is replaced; with a PostgreSQL server of their own.</summary>
internal sealed class MixedCluster(string formerRelease, string? nativeAgent = null) : IAsyncDisposable
{
    private const int Count = 2;

    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(20) };

    private readonly TemporaryFolder _folder = new();
    private readonly int[] _ports = FreePorts.Next(Count);
    private readonly TestProgram?[] _silos = new TestProgram?[Count];
    private readonly TestProgram?[] _agents = new TestProgram?[Count];
    private PostgresServer? _server;
    private string _database = "";

    /// <summary>What agents and schedulers are told: all silos.</summary>
    public string Masters => string.Join(',', _ports.Select(port => $"127.0.0.1:{port}"));

    /// <summary>The folder that holds all work directories.</summary>
    public string Folder => _folder.Path;

    public async Task Start()
    {
        _server = await PostgresServer.Start(PostgresPlace.Loopback);
        _database = await _server.CreateDatabase("mesos");
        for (var i = 0; i < Count; i++)
        {
            await StartSilo(i, isFormer: true);
        }

        for (var i = 0; i < Count; i++)
        {
            await StartAgent(i, isFormer: true);
        }
    }

    /// <summary>As an operator does: stops it, and starts that of this release in its place.</summary>
    public async Task UpgradeSilo(int index)
    {
        await Stop(_silos[index]!);
        await StartSilo(index, isFormer: false);
    }

    /// <summary>Puts the former release back in a silo's place.</summary>
    public async Task DowngradeSilo(int index)
    {
        await Stop(_silos[index]!);
        await StartSilo(index, isFormer: true);
    }

    public TestProgram Agent(int index) => _agents[index]!;

    /// <inheritdoc cref="UpgradeSilo"/>
    public async Task UpgradeAgent(int index)
    {
        await Stop(_agents[index]!);
        await StartAgent(index, isFormer: false);
    }

    /// <summary>IDs of the slaves, as a silo tells them.</summary>
    public async Task<string[]> Slaves(int silo) =>
        [.. JsonNode.Parse(await Http.GetStringAsync(new Uri($"http://127.0.0.1:{_ports[silo]}/master/state.json")))!["slaves"]!.AsArray()
            .Select(slave => (string)slave!["id"]!).Order(StringComparer.Ordinal)];

    /// <summary>Runs a command of the former release to its end, and answers what it prints.</summary>
    public async Task<string> FormerCommand(params string[] arguments)
    {
        await using var command = Program("Cli", isFormer: true, arguments);
        var code = await command.Exit();
        return code == 0 ? command.Printed.Trim() : throw new InvalidOperationException($"code {code}\n{command.Output}");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var program in _agents.Concat(_silos))
        {
            if (program is not null)
            {
                await program.DisposeAsync();
            }
        }

        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _folder.Dispose();
    }

    private async Task StartSilo(int index, bool isFormer)
    {
        _silos[index] = Program(
            "Silo", isFormer, $"--port={_ports[index]}", $"--work_dir={_folder.Path}/silo-{index}", $"--cluster_database={_database}",
            "--allocation_interval=200ms", "--silo_probe_timeout=10secs");
        await _silos[index]!.Line("silo ready: ");
    }

    private async Task StartAgent(int index, bool isFormer)
    {
        _agents[index] = Program(
            "AgentHost", isFormer, $"--master={Masters}", "--port=0", $"--work_dir={_folder.Path}/agent-{index}", "--resources=cpus:8;mem:8192;disk:8192",
            "--registration_backoff_factor=50ms");
        await _agents[index]!.Line("agent ready: ");
    }

    private static async Task Stop(TestProgram program)
    {
        program.Signal("TERM");
        await program.Exit();
        await program.DisposeAsync();
    }

    private TestProgram Program(string project, bool isFormer, params string[] arguments)
    {
        // Nothing outlives the tests, also of the former release.
        TestProgram.Variables.Value = new Dictionary<string, string> { ["MESOS_EXIT_WITH_STDIN"] = "1" };
        if (project == "AgentHost" && !isFormer && nativeAgent is not null)
        {
            return TestProgram.StartCommand([nativeAgent, .. arguments]);
        }

        return TestProgram.StartCommand(
            ["dotnet", isFormer ? Path.Combine(formerRelease, project, $"MesosOrleans.{project}.dll") : TestProgram.PathOf(project), .. arguments]);
    }
}
