using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Migration;

[Trait("Invariant", "9 the last copy stays")]
public sealed class AdoptionTests : IDisposable
{
    // The checkpoints of a Mesos 1.11 agent with the volumes "orders" and "fast", in its own format and in that of versions before 1.8.
    private const string State = """
        PQEAABI9CgRjcHVzEAAaCQkAAAAAAAD4P2ooCgNvcHMSFwoNCgNhcHASBm9yZGVycwoGCgRiYXJlGgZlbmcvZGIgAhI9CgRkaXNrEAAaCQkAAAAAAABCQGoo
        CgNvcHMSFwoNCgNhcHASBm9yZGVycwoGCgRiYXJlGgZlbmcvZGIgAhJaCgRkaXNrEAAaCQkAAAAAAABQQDobCg0KBm9yZGVycxIDb3BzEgoKBm9yZGVycxgB
        aigKA29wcxIXCg0KA2FwcBIGb3JkZXJzCgYKBGJhcmUaBmVuZy9kYiACEmEKBGRpc2sQABoJCQAAAAAAAEBAOiIKCwoEZmFzdBIDb3BzEggKBGZhc3QYARoJ
        CAESBQoDc3NkaigKA29wcxIXCg0KA2FwcBIGb3JkZXJzCgYKBGJhcmUaBmVuZy9kYiAC
        """;

    private const string Info = """
        OwAAAAoEY3B1cxAAGgkJAAAAAAAA+D8yBmVuZy9kYkIeCgNvcHMSFwoNCgNhcHASBm9yZGVycwoGCgRiYXJlOwAAAAoEZGlzaxAAGgkJAAAAAAAAQkAyBmVu
        Zy9kYkIeCgNvcHMSFwoNCgNhcHASBm9yZGVycwoGCgRiYXJlWAAAAAoEZGlzaxAAGgkJAAAAAAAAUEAyBmVuZy9kYjobCg0KBm9yZGVycxIDb3BzEgoKBm9y
        ZGVycxgBQh4KA29wcxIXCg0KA2FwcBIGb3JkZXJzCgYKBGJhcmVfAAAACgRkaXNrEAAaCQkAAAAAAABAQDIGZW5nL2RiOiIKCwoEZmFzdBIDb3BzEggKBGZh
        c3QYARoJCAESBQoDc3NkQh4KA29wcxIXCg0KA2FwcBIGb3JkZXJzCgYKBGJhcmU=
        """;

    private const string Disks = """
        --resources=[{"name":"cpus","type":"SCALAR","scalar":{"value":8}}, {"name":"disk","type":"SCALAR","scalar":{"value":1000}},
        {"name":"disk","type":"SCALAR","scalar":{"value":500},"disk":{"source":{"type":"PATH","path":{"root":"ssd"}}}}]
        """;

    private readonly TemporaryFolder _folder = new();

    public AdoptionTests()
    {
        foreach (var volume in new[] { Orders, Fast }) File.WriteAllText($"{Directory.CreateDirectory(volume)}/rows", "kept");
        Directory.CreateDirectory($"{Old}/meta/resources");
        File.WriteAllBytes(StateFile, Convert.FromBase64String(State));
        File.WriteAllBytes($"{Old}/meta/resources/resources.info", Convert.FromBase64String(Info));
    }

    private string Old => $"{_folder.Path}/old";

    private string New => $"{_folder.Path}/new";

    private string Orders => $"{Old}/volumes/roles/eng db/orders";

    private string Fast => $"{Old}/ssd/volumes/roles/eng db/fast";

    private string StateFile => $"{Old}/meta/resources/resources_and_operations.state";

    private string[] Flags => [$"--adopt={Old}", Disks];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task After_crashes_the_volumes_are_adopted_in_place_and_only_once()
    {
        await using var cluster = await TestCluster.Start(0, "--allocation_interval=50ms");
        var (before, work) = (Snapshot(Old), $"{cluster.Folder}/agent-0");
        foreach (var (call, path) in new[] { ("/^symlink", "volumes/roles"), ("/^rename", "meta/resources/resources.state~new") })
        {
            await using var crash = TestProgram.StartCommand(
            [
                "strace", "-fqq", "-o", "/dev/null", "-P", $"{work}/{path}", "-e", $"inject={call}:signal=KILL",
                "dotnet", TestProgram.PathOf("AgentHost"), $"--master={cluster.Master}", "--port=0", $"--work_dir={work}", .. Flags,
            ]);
            Assert.True(await crash.Exit() == 137, crash.Output);
            Assert.True(Directory.Exists($"{work}/ssd"));
            Assert.False(File.Exists($"{work}/meta/resources/resources.state"));
        }

        var agent = await cluster.StartAgent(Flags);
        await using var owner = await TestFramework.Subscribe(cluster.Master, new() { Name = "db", Role = "eng/db" });
        var offer = await owner.Offer();
        owner.Scheduler.Accept(offer, [], Filters.None);
        var volumes = offer.Resources.Volumes.List.ToDictionary(volume => volume.Disk!.Persistence!.Id);
        Assert.Equal(["fast", "orders"], volumes.Keys.Order());
        Assert.Contains("cpus(eng/db, dynamic by ops, {app: orders, bare: }):1.5", offer.Resources.ToString(), StringComparison.Ordinal);
        foreach (var (id, volume) in volumes)
        {
            await owner.RunOn(volume, TestFramework.Command(id, $"grep kept {id}/rows"), TaskState.Finished);
        }

        Assert.Equal(before, Snapshot(Old));
        await Run(1, "another agent has adopted", [$"--work_dir={New}", .. Flags]);

        await owner.Apply(Resources.Of(volumes["orders"]), OfferOperation.Destroy(volumes["orders"]));
        await agent.Kill9();
        await using var task = await StartMesosTask();
        await File.WriteAllTextAsync($"{Old}/meta/boot_id", "Mesos has started again");
        await Run(1, "Mesos still uses", $"--work_dir={work}", Disks);
        File.Delete($"{Old}/meta/boot_id");
        await cluster.RestartAgent(0, Flags);
        Assert.Equal((false, true), (Directory.Exists(Orders), File.Exists($"{Fast}/rows")));
        var listed = (await cluster.Get("/reservations")).ToJsonString();
        Assert.DoesNotContain(owner.Scheduler.FrameworkId.Value, listed, StringComparison.Ordinal);
        Assert.Contains("\"id\":\"fast\"", listed, StringComparison.Ordinal);
        Assert.DoesNotContain("\"id\":\"orders\"", listed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dry_run_changes_nothing_and_reads_both_of_Mesos_formats_alike()
    {
        var before = Snapshot(_folder.Path);
        var report = await Run(0, $"[fast:fast]:32 at {Fast}", [$"--work_dir={New}", "--dry_run", .. Flags]);
        Assert.Equal(before, Snapshot(_folder.Path));

        File.Delete(StateFile);
        await Run(0, report, [$"--work_dir={New}", "--dry_run", .. Flags]);
    }

    [Fact]
    public async Task Each_refusal_names_its_cause_and_adopts_nothing()
    {
        string[] usual = [$"--work_dir={New}", .. Flags];
        var before = Snapshot(Old);
        await Run(1, $"take them over with --adopt={Old}", $"--work_dir={Old}", "--no-strict");
        await Run(1, "overlaps", [$"--work_dir={Old}/inner", .. Flags]);
        await Run(1, "no checkpoints of a Mesos agent", $"--work_dir={New}", $"--adopt={Old}/meta");
        await Run(1, "give it the --resources of the Mesos agent", $"--work_dir={New}", $"--adopt={Old}");
        await using (var task = await StartMesosTask())
        {
            await Run(1, $"(process {task.Pid})", usual);
        }

        Assert.Equal(before, Snapshot(Old));
        Directory.Move(Fast, $"{Old}/elsewhere");
        await Run(1, $"{Fast} is missing", usual);
        File.Copy(StateFile, Path.ChangeExtension(StateFile, "target"));
        await Run(1, "in the middle of an operation", usual);
        await File.WriteAllBytesAsync(StateFile, Convert.FromBase64String(State)[..^1]);
        await Run(1, $"{StateFile} is damaged", usual);
        Assert.Equal([$"{New}/lock"], Directory.GetFiles(New, "*", SearchOption.AllDirectories));
    }

    private async Task<TestProgram> StartMesosTask()
    {
        var task = TestProgram.StartCommand(["env", $"MESOS_SANDBOX={Old}/slaves/s", "sh", "-c", "echo up; exec sleep 600"]);
        await task.Says("up");
        return task;
    }

    private static string[] Snapshot(string directory) =>
    [
        .. new DirectoryInfo(directory).EnumerateFileSystemInfos("*", SearchOption.AllDirectories)
            .Select(entry => $"{entry.FullName} {entry.UnixFileMode} {entry.LastWriteTimeUtc:O}").Order(),
    ];

    private static async Task<string> Run(int code, string text, params string[] flags)
    {
        await using var agent = TestProgram.Start("AgentHost", [$"--master=127.0.0.1:{FreePorts.Next()}", "--port=0", .. flags]);
        Assert.True(await agent.Exit() == code && agent.Output.Contains(text, StringComparison.Ordinal), agent.Output);
        return agent.Printed;
    }
}
