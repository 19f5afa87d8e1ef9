using System.Formats.Tar;
using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;
using static MesosOrleans.Tests.Support.TestFramework;

namespace MesosOrleans.Tests.Cluster.Volumes;

/// <summary>An agent that enforces disk sizes, and deletes sandboxes at once.</summary>
public sealed class VolumeCluster : IAsyncLifetime
{
    public static readonly string[] AgentFlags =
    [
        "--resources=cpus:8;mem:4096;disk:100;disk(db):1000", "--isolation=disk/du", "--enforce_container_disk_quota",
        "--container_disk_watch_interval=100ms", "--gc_delay=0secs",
    ];

    public static readonly FrameworkInfo Owner = new()
    {
        Name = "volumes",
        Role = "db",
        Checkpoint = true,
        Capabilities = [new(FrameworkCapabilityType.SharedResources)],
    };

    public TestCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Cluster = await TestCluster.Start(0, "--allocation_interval=50ms");
        // Tasks of other users must reach the work directory.
        File.SetUnixFileMode(Cluster.Folder, File.GetUnixFileMode(Cluster.Folder) | UnixFileMode.OtherExecute);
        await Cluster.StartAgent(AgentFlags);
    }

    public string Home(string id) => $"{Cluster.Folder}/agent-0/volumes/roles/db/{id}";

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();
}

public sealed class VolumeTests(VolumeCluster shared) : IClassFixture<VolumeCluster>, IAsyncLifetime
{
    private TestFramework _owner = null!;

    private string Sandboxes =>
        $"{Directory.GetDirectories(shared.Cluster.Folder + "/agent-0/slaves")[0]}/frameworks/{_owner.Scheduler.FrameworkId}/executors";

    public async ValueTask InitializeAsync() =>
        _owner = await Subscribe(shared.Cluster.Master, VolumeCluster.Owner with { Checkpoint = false });

    public ValueTask DisposeAsync() => _owner.DisposeAsync();

    [Fact]
    public async Task A_task_without_disk_has_no_quota()
    {
        await _owner.Launch(Command("diskless", "echo some output; sleep 600"));
        await _owner.Reaches("diskless", TaskState.Running);
        using var http = new HttpClient { BaseAddress = new(await shared.Cluster.Agents[0].Line("agent ready: ")) };
        await Eventually.Holds("its sandbox is measured", async () => JsonNode.Parse(await http.GetStringAsync("/containers"))!.AsArray()
            .Any(one => (string?)one!["executor_id"] == "diskless" && one["statistics"]?["disk_used_bytes"] is not null));

        _owner.Scheduler.Kill(new TaskId("diskless"));

        await _owner.End(["diskless"]);
        Assert.Equal([TaskState.Killed], _owner.EndsOf("diskless"));
    }

    [Fact, Trait("Invariant", "9 the last copy stays")]
    public async Task What_a_task_writes_outlives_its_sandbox_until_the_volume_is_destroyed()
    {
        var volume = await Create("lasting");
        await Finishes(volume, Command("write", "echo kept > data/rows"));
        await Eventually.Holds("the sandbox is collected", () => !Directory.Exists(Sandboxes + "/write"));
        await Finishes(volume.MountedAt("var/db"), Command("read", "grep kept var/db/rows"));

        using var http = new HttpClient();
        var state = JsonNode.Parse(await http.GetStringAsync(await shared.Cluster.Agents[0].Line("agent ready: ") + "/state"))!;
        var reserved = state["reserved_resources_full"]!["db"]!.AsArray();
        Assert.Contains(reserved, one => (string?)one!["disk"]?["persistence"]?["id"] == "lasting");
        Assert.True(File.Exists(shared.Home("lasting/rows")));
        await _owner.Apply(Resources.Of(volume), OfferOperation.Destroy(volume));
        Assert.False(Directory.Exists(shared.Home("lasting")));
    }

    [Fact]
    public async Task A_task_is_held_to_the_size_of_its_volume_as_that_grows_and_shrinks()
    {
        var small = await Create("sized");
        var large = small.WithMilli(4_000);
        await _owner.Apply(Resources.Of(small, Disk(3)), OfferOperation.GrowVolume(small, Disk(3)));
        await Finishes(large, Command("fits", "head -c 3000000 /dev/urandom > data/rows"));
        await _owner.Apply(Resources.Of(large), OfferOperation.ShrinkVolume(large, 3));

        var end = await _owner.RunOn(small, Command("too-large", "sleep 600", "cpus:0.1;mem:16;disk:50"));
        Assert.Contains("exceeds quota (1024KB) of the persistent volume 'sized'", end.Message, StringComparison.Ordinal);
        Assert.Equal(TaskStatusReason.ContainerLimitationDisk, end.Reason);
        Assert.Equal(3_000_000, new FileInfo(shared.Home("sized/rows")).Length);
    }

    [Fact]
    public async Task A_reader_shares_a_volume_with_the_user_who_owns_it_and_cannot_write()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "other users and mounts need root");
        var volume = await Create("common", isShared: true);
        var writer = Command("writer", "echo kept > data/new && mv data/new data/rows && sleep 600");
        await _owner.RunOn(volume, writer with { Command = writer.Command! with { User = "nobody" } }, TaskState.Running);
        await Eventually.Holds("the writer has written", () => File.Exists(shared.Home("common/rows")));

        await Finishes(
            volume.MountedAt("in", VolumeMode.Ro),
            Command("reader", "grep kept in/rows && ! touch in/x && [ $(stat -Lc %U in) = nobody ]"));
        _owner.Scheduler.Kill(writer.TaskId);
        Assert.Equal(TaskState.Killed, (await _owner.Reaches("writer", TaskState.Killed)).State);
    }

    [Fact]
    public async Task Volumes_come_and_go_with_the_tasks_of_a_running_executor()
    {
        var (first, second) = (await Create("first"), await Create("second"));
        await File.WriteAllTextAsync(shared.Home("second/rows"), "kept");
        var executor = $"touch data/seen && exec dotnet {TestProgram.PathOf("ManyTasksExecutor")}";
        await _owner.RunOn(first, OfExecutor("a", executor, "600000"), TaskState.Running);
        await _owner.RunOn(second.MountedAt("more"), OfExecutor("b", executor, "600000"), TaskState.Running);
        var sandbox = Sandboxes + "/it/runs/latest";
        Assert.True(File.Exists(sandbox + "/more/rows"));

        _owner.Scheduler.Kill(new TaskId("b"));
        await _owner.Reaches("b", TaskState.Killed);
        await Eventually.Holds("the link is removed", () => !Path.Exists(sandbox + "/more"));
        Assert.Contains("in the way", (await _owner.RunOn(second, OfExecutor("c", executor, "1"))).Message, StringComparison.Ordinal);
        Assert.True(File.Exists(sandbox + "/data/seen"));
        _owner.Scheduler.ShutdownExecutor(_owner.StatusesOf("a")[0].SlaveId!.Value, new ExecutorId("it"));
        await _owner.Sees<Frameworks.SchedulerEvent.ExecutorLost>();
    }

    [Fact]
    public async Task Each_task_of_a_group_has_its_volume_in_its_own_directory_and_the_executor_keeps_its_own()
    {
        var (left, right, own) = (await Create("left"), await Create("right"), await Create("own"));
        var offer = await _owner.OfferWith(Resources.Of(left, right, own));
        var room = Resources.Parse("cpus:0.1;mem:32");
        var executor = new ExecutorInfo
        {
            ExecutorId = new("pod"),
            Type = ExecutorType.Default,
            Command = CommandInfo.None,
            Resources = room + Resources.Of(own),
        };
        _owner.Scheduler.Accept(offer, [Member("l", left), Member("r", right)], Filters.None);
        await _owner.End(["l", "r"]);

        Assert.All(["left/l", "right/r", "own/l", "own/r"], file => Assert.True(File.Exists(shared.Home(file)), file));

        TaskInfo Member(string id, Resource volume) => Command(id, $"touch data/{id} ../../data/{id}") with
        {
            SlaveId = offer.SlaveId,
            Executor = executor,
            Group = new TaskId("l"),
            Resources = room + Resources.Of(volume),
        };
    }

    [Fact]
    public async Task An_archive_cannot_replace_a_volume_with_a_directory_of_the_sandbox()
    {
        using var folder = new TemporaryFolder();
        Directory.CreateDirectory(folder.Path + "/app/data");
        await TarFile.CreateFromDirectoryAsync(folder.Path + "/app", folder.Path + "/app.tar", false);
        var task = Command("unpack", "touch data/rows");
        task = task with { Command = task.Command! with { Uris = [new CommandUri { Value = folder.Path + "/app.tar" }] } };

        var end = await _owner.RunOn(await Create("packed"), task);
        Assert.Contains("would take the place of a persistent volume", end.Message, StringComparison.Ordinal);
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_task_with_mounts_of_its_own_can_put_its_volume_at_an_absolute_path()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "namespaces need root");
        await using var cluster = await TestCluster.Start(0, "--allocation_interval=50ms");
        await cluster.StartAgent(VolumeCluster.AgentFlags[0], "--isolation=filesystem/linux,namespaces/pid");
        await using var owner = await Subscribe(cluster.Master, VolumeCluster.Owner with { Checkpoint = false });
        var (volume, place) = (Disk(1).AsVolume("v", "data"), Directory.CreateDirectory(cluster.Folder + "/place").FullName);
        var deep = new Volume { HostPath = "data", ContainerPath = place, Mode = VolumeMode.Rw };
        var container = new ContainerInfo { Type = ContainerType.Mesos, Volumes = [deep] };
        await owner.Create(volume);
        await owner.RunOn(volume, Command("write", $"touch {place}/rows") with { Container = container });

        var reader = Command("read", $"[ -e data/rows ] && ! rm {place}/rows && [ $(stat -Lc %a data) = 700 ]");
        var end = await owner.RunOn(volume.MountedAt("data", VolumeMode.Ro), reader with { Container = container });
        Assert.True(end.State == TaskState.Finished, end.Message);
    }

    private static Resource Disk(int megabytes) => Resource.Scalar("disk", megabytes * 1000, "db");

    private async Task<Resource> Create(string id, bool isShared = false)
    {
        var volume = Disk(1).AsVolume(id, "data", shared: isShared);
        await _owner.Create(volume);
        return volume;
    }

    private async Task Finishes(Resource volume, TaskInfo task)
    {
        var end = await _owner.RunOn(volume, task);
        Assert.True(end.State == TaskState.Finished, end.Message);
    }
}
