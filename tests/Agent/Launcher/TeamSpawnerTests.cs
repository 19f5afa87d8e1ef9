using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Teams;
using MesosOrleans.Launcher;
using MesosOrleans.Linux;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Agent.Launcher;

/// <summary>Landlock lets a process look only at the namespaces of its own domain, and that shows where it runs.</summary>
public sealed class TeamSpawnerTests : IDisposable
{
    private readonly LauncherSandbox _sandbox = new();
    private readonly List<TeamSpawner> _clients = [];

    public TeamSpawnerTests() =>
        Assert.SkipUnless(Environment.IsPrivilegedProcess && Landlock.CanScopeSockets, "a spawner needs root and Linux 6.12");

    public void Dispose()
    {
        _clients.ForEach(client => client.Dispose());
        _sandbox.Dispose();
    }

    [Fact]
    public async Task The_domain_outlasts_the_agent_and_the_spawner_ends_with_its_last_task()
    {
        using var task = Launch(Route("shop", "server"), "exec sleep 100000");
        var (server, spawner) = (await task.Started, SpawnerOf(task));
        _clients[0].Dispose();
        _clients.Clear();

        Assert.True(await Reaches(Route("shop", "server", joins: true), server));
        Assert.False(await Reaches(Route("shop", "server", joins: true), Environment.ProcessId));
        Assert.False(await Reaches(Route("ads", "other"), server));

        task.Kill(TimeSpan.Zero);
        Assert.Equal(0, await Task.Run(() => ProcessSpawner.WaitFor(spawner)));
    }

    [Fact]
    public async Task A_task_outlives_its_killed_spawner_and_no_session_starts_outside_a_domain()
    {
        using var task = Launch(Route("shop", "server"), "exec sleep 100000");
        var (server, spawner) = (await task.Started, SpawnerOf(task));

        Assert.Equal(0, LauncherSandbox.Signal(spawner, Native.SigKill));
        await LauncherSandbox.Gone(spawner);

        var refusal = await Assert.ThrowsAsync<IOException>(() => Reaches(Route("shop", "server", joins: true), server));
        Assert.Contains("restart the task", refusal.Message, StringComparison.Ordinal);
        Assert.False(await Reaches(Route("shop", "later"), server));
        task.Kill(TimeSpan.FromMinutes(1));
        Assert.Equal(Native.SigTerm, (await task.Exited).Signal);
    }

    [Fact]
    public async Task Large_orders_arrive_whole_and_a_missing_directory_is_named()
    {
        var route = Route("shop", "large");
        var variables = Enumerable.Range(0, 10).ToDictionary(number => $"V{number}", _ => new string('é', 50_000));

        using var task = _sandbox.Launcher.Launch(_sandbox.Spec("printf %s \"$V9\"") with { Route = route, Environment = variables });
        await task.Exited;

        Assert.Equal(variables["V9"], _sandbox.Stdout);
        var missing = _sandbox.Spec("true") with { Route = route, WorkingDirectory = _sandbox.File("missing") };
        var failure = Assert.Throws<LaunchFailedException>(() => _sandbox.Launcher.Launch(missing));
        Assert.Contains("missing: No such file", failure.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData("work", 1), InlineData("own", 0)]
    public async Task A_task_cannot_allocate_the_agents_whole_disk_but_any_other(string place, int exitCode)
    {
        using var agents = new SmallDisk(_sandbox.File("work"), megabytes: 4);
        using var own = new SmallDisk(_sandbox.File("own"), megabytes: 5);
        var script = $"cd {_sandbox.File(place)}; for n in 1 2 3; do fallocate -l 20K $n; done; ls; fallocate -l 4000K all";

        using var task = Launch(Route("shop", "database"), script);

        Assert.Equal(exitCode, (await task.Exited).ExitCode);
        Assert.Equal("1\n2\n3\n", _sandbox.Stdout);
        Assert.Equal(20 << 10, new FileInfo($"{_sandbox.File(place)}/3").Length);
    }

    [Fact]
    public async Task A_database_still_grows_its_files_after_its_spawner_was_killed()
    {
        using var gate = new Gate(_sandbox.File("gate"));
        using var task = Launch(Route("shop", "database"), $"{gate.Wait}; fallocate -l 1M {_sandbox.File("table")}");
        await task.Started;
        var spawner = SpawnerOf(task);
        Assert.Equal(0, LauncherSandbox.Signal(spawner, Native.SigKill));
        await LauncherSandbox.Gone(spawner);

        gate.Open();

        Assert.Equal(0, (await task.Exited).ExitCode);
        Assert.Equal(1 << 20, new FileInfo(_sandbox.File("table")).Length);
    }

    private static int SpawnerOf(LaunchedTask task) => ProcessStatStore.Read(task.LauncherPid)!.Parent;

    /// <summary>Each has a client of its own, as a new agent would.</summary>
    private SpawnRoute Route(string team, string container, bool joins = false)
    {
        _clients.Add(new(_sandbox.File("spawners"), team, [.. _sandbox.Launcher.Program, SpawnHeader.Mode, _sandbox.File("work")]));
        return new(_clients[^1], new(container), joins);
    }

    private LaunchedTask Launch(SpawnRoute route, string script) => _sandbox.Launcher.Launch(_sandbox.Spec(script) with { Route = route });

    private async Task<bool> Reaches(SpawnRoute route, int pid)
    {
        using var probe = Launch(route, $"readlink /proc/{pid}/ns/pid");
        return (await probe.Exited).ExitCode == 0;
    }
}
