using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Secure;

/// <summary>Replaces the machines of a secure cluster with three silos on PostgreSQL, across a change of its key and of its CA.</summary>
public sealed class MachineChurnTests : IAsyncDisposable
{
    private const int PoolSize = 4, Copies = 3, AuditEntries = 20;

    /// <summary>All of a machine's processes end with the first one of its namespace.</summary>
    private static readonly string[] OwnProcesses = ["unshare", "--pid", "--fork", "--kill-child", "--mount-proc"];

    private readonly Operator _mesos = new();
    private readonly Queue<Machine> _pool = [];
    private PostgresServer? _postgres;
    private int _joined;
    private string _token = "";

    private string Ran => $"{_mesos.Folder}/ran";

    public async ValueTask DisposeAsync()
    {
        foreach (var machine in _pool) await machine.Program.Kill9();

        await _mesos.DisposeAsync();
        if (_postgres is not null) await _postgres.DisposeAsync();
    }

    [Fact]
    public Task Four_machines_are_replaced_and_leave_only_their_tombstones() => Replace(4);

    [Fact, Trait("Category", "Long")]
    public Task A_hundred_machines_are_replaced_and_leave_only_their_tombstones() => Replace(100);

    private async Task Replace(int count)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "PID namespaces need root");
        await StartCluster();
        await using var outage = await StartService();

        // Each round drains one machine and loses another.
        var rounds = count / 2;
        for (var round = 0; round < rounds; round++)
        {
            if (round == rounds / 3) await BeginKeyChange();
            if (round == 2 * rounds / 3) await BeginAuthorityChange();

            await _mesos.Run($"node retire {_pool.Peek().Name}");
            await _pool.Dequeue().Program.Exit();
            var lost = _pool.Dequeue();
            await lost.Program.Kill9();
            await _mesos.Run($"job run --name=job{round} --retries=3 --retry_delay=1secs --no-wait --command='echo {round} >> {Ran}'");
            await Join(2);

            // An ephemeral machine retires by itself, while the next rounds go on.
            if (!lost.IsEphemeral) await _mesos.Run($"node retire {lost.Name} --force");

            if (round == rounds / 3) await Completes("key rotate", "Step 2 of 2");
            if (round == 2 * rounds / 3) await Completes("ca rotate", "Step 3 of 3");

            await Eventually.Holds("all copies run", async () => await RunningCopies() == Copies);
            Assert.False(outage.HasExited, $"no copy ran at some time in round {round}");
        }

        await Eventually.Holds("all jobs have run", () => File.ReadAllLines(Ran).Distinct().Count() == rounds);
        await OnlyThePoolIsLeft();
        await NoProblemIsLeft();
        Assert.Equal(rounds, (await File.ReadAllLinesAsync(Ran)).Length);
        await RegistryHoldsOnlyTombstones(count, rounds);
    }

    private async Task StartCluster()
    {
        _postgres = await PostgresServer.Start();
        var cluster = await _postgres.CreateDatabase("cluster");
        var log = await _postgres.CreateDatabase("log");
        await _mesos.Run($"init --work_dir=silo0 {Operator.OnLoopback()} --certificate_lifetime=60secs --audit_entries={AuditEntries} "
            + $"--cluster_database='{cluster}' --log_replicas='{log}'");
        await _mesos.Start("silo --work_dir=silo0");
        foreach (var number in (int[])[1, 2])
        {
            var token = await _mesos.Run("token create --kind=silo");
            await _mesos.Start($"silo --work_dir=silo{number} {Operator.OnLoopback()} --join={token}");
        }

        _token = await _mesos.Run("token create");
        await Join(PoolSize);
    }

    /// <summary>Each copy holds a shared lock. The returned program waits for the lock, so it ends as soon as no copy lives.</summary>
    private async Task<TestProgram> StartService()
    {
        var up = _mesos.Write("up", "");
        _mesos.Write("ran", "");
        await _mesos.Run("service run -", input: $$"""
            {"id": "web", "cmd": "exec flock --shared {{up}} sleep 10000", "instances": {{Copies}}, "constraints": [["hostname", "UNIQUE"]]}
            """);
        await Eventually.Holds("a copy has the lock", async () =>
        {
            await using var probe = TestProgram.StartCommand(["flock", "--nonblock", up, "true"]);
            return await probe.Exit() != 0;
        });
        return TestProgram.StartCommand(["flock", up, "true"]);
    }

    private async Task Join(int count)
    {
        List<Task<Machine>> starts = [];
        for (var number = _joined; number < _joined + count; number++)
        {
            var isEphemeral = number % 4 == 3;
            starts.Add(Start($"m{number}", isEphemeral ? await _mesos.Run("token create --ephemeral=20secs") : _token, isEphemeral));
        }

        _joined += count;
        foreach (var machine in await Task.WhenAll(starts)) _pool.Enqueue(machine);
    }

    private async Task<Machine> Start(string name, string token, bool isEphemeral)
    {
        var line = $"agent --work_dir={name} --hostname={name} --port=0 --no-enforce_limits --join={token}";
        return new(name, await _mesos.StartThrough(OwnProcesses, line), isEphemeral);
    }

    private async Task BeginKeyChange()
    {
        await _mesos.Run("key rotate");
        await _mesos.Run("login", input: await _mesos.Run("user update admin --new_secret"));
    }

    private async Task BeginAuthorityChange()
    {
        await _mesos.Run("ca rotate");
        await Completes("ca rotate", "Step 2 of 3");
        _token = await _mesos.Run("token create");
    }

    private Task Completes(string command, string step) =>
        Eventually.Holds($"{command}: {step}", async () => (await _mesos.Try(command)).Printed.StartsWith(step, StringComparison.Ordinal));

    private async Task NoProblemIsLeft()
    {
        try
        {
            await Eventually.Holds("no problem is left", async () => (await _mesos.Try("status")).Code == 0);
        }
        catch (TimeoutException)
        {
            Assert.Fail($"problems are left: {await _mesos.Try("status")}");
        }
    }

    private Task OnlyThePoolIsLeft() => Eventually.Holds("all former machines have retired", async () =>
    {
        var agents = (await _mesos.Json("node list")).AsArray().Where(node => (string?)node!["kind"] != "silo");
        var names = agents.Select(node => (string)node!["names"]![0]!);
        return names.Order().SequenceEqual(_pool.Select(machine => machine.Name).Order());
    });

    private async Task<int> RunningCopies()
    {
        var tasks = (await _mesos.Json("service status web"))["tasks"]!.AsArray();
        return tasks.Count(task => (string?)task!["state"] == "TASK_RUNNING" && _pool.Any(one => one.Name == (string?)task["host"]));
    }

    /// <summary>The bounds follow from what the cluster has now, and not from the machines that it has had.</summary>
    private async Task RegistryHoldsOnlyTombstones(int replaced, int jobs)
    {
        var records = new HashSet<(string Kind, string Key)>();
        foreach (var line in (await _mesos.Run("log read --json --work_dir=silo0")).Split('\n'))
        {
            foreach (var record in JsonNode.Parse(line)!["records"]?.AsArray() ?? [])
            {
                var key = ((string)record!["kind"]!, (string)record["key"]!);
                if ((bool)record["deleted"]!) records.Remove(key);
                else records.Add(key);
            }
        }

        var counts = records.CountBy(record => record.Kind).ToDictionary();
        TestContext.Current.SendDiagnosticMessage(string.Join(", ", counts));
        Assert.Equal(PoolSize, counts["node"]);
        Assert.All(counts, kind => Assert.InRange(kind.Value, 0, kind.Key switch
        {
            "audit" => AuditEntries,
            "node-name" => PoolSize + 1,
            "work-usage" => jobs + 1,
            _ when kind.Key.StartsWith("job", StringComparison.Ordinal) => jobs,
            _ => PoolSize,
        }));

        var names = Enumerable.Range(0, replaced).Select(number => $"m{number}").ToHashSet();
        Assert.DoesNotContain(records, record => names.Contains(record.Key));
        Assert.Contains($"agents: {PoolSize},", await _mesos.Run("backup --work_dir=silo0 backup"), StringComparison.Ordinal);
        var access = JsonNode.Parse(await File.ReadAllTextAsync($"{_mesos.Folder}/silo0/security/access.json"))!;
        Assert.Equal(replaced, access["RemovedNodes"]!.AsArray().Count);
    }

    private sealed record Machine(string Name, TestProgram Program, bool IsEphemeral);
}
