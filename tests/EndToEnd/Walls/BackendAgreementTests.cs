using System.Text;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Walls;

/// <summary>Runs one random definition without an image, with runc and with Docker, and compares what it sees and leaves.</summary>
[Collection(SharedTeamsCluster.Name)]
public sealed class BackendAgreementTests(TeamsCluster cluster)
{
    // An absolute mount point must exist for a task without an image. These lie in one another, and in sources that lack them.
    private static readonly string[] Places = ["a", "a/b", "a/b/c", "a/long-name", "d:e", "f"];

    private static readonly string[] RelativePlaces = ["in", "in/deep/er", "./other/"];

    private static readonly int[] RegularSeeds = [.. Enumerable.Range(1, 12), 120, 129];

    public static TheoryData<int> Seeds => [.. RegularSeeds];

    /// <summary>A seed names its task and its folder, so it can run only once in the shared cluster.</summary>
    public static TheoryData<int> MoreSeeds => [.. Enumerable.Range(100, 60).Except(RegularSeeds)];

    [Theory, MemberData(nameof(Seeds))]
    public async Task A_task_sees_the_same_under_every_backend(int seed)
    {
        var seen = await Task.WhenAll(Enum.GetValues<Backend>().Select(backend => Observe(seed, backend)));

        Assert.True(seen.Distinct().Count() == 1, string.Join("\n--------\n", seen));
    }

    [Theory, InlineData(Backend.Oci), InlineData(Backend.Docker)]
    public async Task A_member_can_write_to_a_tmpfs_over_a_directory_of_the_image(Backend backend)
    {
        var task = InImage($"tmpfs-{backend}", backend, "touch /tmp/note", "--tmpfs=/tmp", "--security-opt=no-new-privileges");

        Assert.Equal(TaskState.Finished, (await TeamsCluster.Run(cluster["bob"], backend, task)).State);
    }

    [Theory, InlineData(Backend.Oci), InlineData(Backend.Docker)]
    public async Task A_members_own_group_file_gives_it_no_group(Backend backend)
    {
        var id = $"groups-{backend}";
        await TeamsCluster.Shell($"cd {cluster.Folder}; echo 65534:x:0: > {id}; chmod 644 {id}");
        var task = InImage(id, backend, "grep Groups /proc/self/status", $"--volume={cluster.Folder}/{id}:/etc/group:ro");

        await TeamsCluster.Launch(cluster["bob"], backend, task);
        await cluster["bob"].Framework.End([id]);

        var outcome = cluster.OutputOf(backend, id) + cluster["bob"].Framework.StatusesOf(id)[^1].Message;
        Assert.Matches(@"Groups:\s*(65534 )?\n|could give the task another group", outcome);
    }

    [Theory, InlineData(Backend.Oci), InlineData(Backend.Docker)]
    public async Task A_volume_that_would_hide_another_through_a_link_of_the_image_is_refused(Backend backend)
    {
        var id = $"hidden-{backend}";
        var task = InImage(id, backend, "true", "--volume=/usr/share:/tmp/db:ro", "--volume=/usr/lib:/etc/scratch:ro");

        await TeamsCluster.Launch(cluster["bob"], backend, task);

        var status = await cluster["bob"].Framework.Reaches(id, TaskState.Failed);
        Assert.Contains("/etc/scratch would hide the one at /tmp/db", status.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(Backend.Oci), InlineData(Backend.Docker)]
    public async Task A_file_on_a_directory_fails_with_both_paths(Backend backend)
    {
        var id = $"mismatch-{backend}";

        await TeamsCluster.Launch(cluster["bob"], backend, InImage(id, backend, "true", "--volume=/etc/passwd:/tmp:ro"));

        var status = await cluster["bob"].Framework.Reaches(id, TaskState.Failed);
        Assert.Contains("volume /etc/passwd cannot be mounted at /tmp: one is a file", status.Message, StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(MoreSeeds)), Trait("Category", "Long")]
    public Task A_task_sees_the_same_with_further_seeds(int seed) => A_task_sees_the_same_under_every_backend(seed);

    [Theory, InlineData(Backend.Plain), InlineData(Backend.Oci), InlineData(Backend.Docker)]
    public async Task A_volume_inside_another_takes_its_writes_whatever_their_order(Backend backend)
    {
        var id = $"inner-{backend}";
        var team = cluster["ada"];
        var home = $"{cluster.Folder}/{id}";
        await TeamsCluster.Shell($"mkdir -p {home}/place {home}/outer {home}/inner; chown -R {team.User} {home}");
        Volume[] volumes = [Mount($"{home}/inner", $"{home}/place/data"), Mount($"{home}/outer", $"{home}/place")];

        var end = await TeamsCluster.Run(team, backend, TaskOf(id, team, backend, $"echo rows > {home}/place/data/table", volumes));

        Assert.True(end.State == TaskState.Finished, end.Message);
        Assert.Equal("rows\n", await File.ReadAllTextAsync($"{home}/inner/table"));
    }

    [Theory]
    [InlineData("ada", Backend.Plain), InlineData("ada", Backend.Oci), InlineData("ada", Backend.Docker)]
    [InlineData("ops", Backend.Plain), InlineData("ops", Backend.Oci), InlineData("ops", Backend.Docker)]
    public async Task A_read_only_volume_is_read_only_in_the_mounts_below_it_too(string name, Backend backend)
    {
        var id = $"below-{name}-{backend}";
        var home = $"{cluster.Folder}/{id}";
        await TeamsCluster.Shell($"mkdir -p {home}/place {home}/source/disk");
        await TeamsCluster.Shell($"mount -t tmpfs tmpfs {home}/source/disk; touch {home}/source/disk/old");
        try
        {
            var volume = Mount($"{home}/source", $"{home}/place") with { Mode = VolumeMode.Ro };
            var script = $"[ -e {home}/place/disk/old ] && ! touch {home}/place/disk/new";

            var end = await TeamsCluster.Run(cluster[name], backend, TaskOf(id, cluster[name], backend, script, [volume]));

            Assert.True(end.State == TaskState.Finished, end.Message);
            Assert.True(File.Exists($"{home}/source/disk/old"), "the machine keeps its own mount");
        }
        finally
        {
            await TeamsCluster.Shell($"umount {home}/source/disk");
        }
    }

    [Theory, InlineData(Backend.Plain), InlineData(Backend.Oci), InlineData(Backend.Docker)]
    public async Task No_mount_point_is_made_where_the_user_may_not_write(Backend backend)
    {
        var id = $"point-{backend}";
        var home = $"{cluster.Folder}/{id}";
        await TeamsCluster.Shell($"mkdir -p {home}/place {home}/roots");
        Volume[] volumes = [Mount($"{home}/roots", $"{home}/place"), Mount("own", $"{home}/place/nologin")];

        var end = await TeamsCluster.Run(cluster["ada"], backend, TaskOf(id, cluster["ada"], backend, "true", volumes));

        Assert.Contains($"cannot create {home}/", end.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries($"{home}/roots"));
    }

    [Theory, InlineData(Backend.Oci, "", "shared"), InlineData(Backend.Docker, "", "shared")]
    [InlineData(Backend.Oci, ",'linux_info':{'ipc_mode':'PRIVATE'}", "alone")]
    public async Task The_containers_of_a_pod_share_their_memory(Backend backend, string fields, string expected)
    {
        var id = $"shm-{backend}-{expected}";
        var team = cluster["ada"];
        var image = $"'mesos':{{'image':{{'type':'DOCKER','docker':{{'name':'{cluster.ImageOf(backend)}'}}}}}}";
        var executor = new ExecutorInfo
        {
            ExecutorId = new(id),
            Type = ExecutorType.Default,
            Resources = TeamsCluster.ShareOf(team),
            Container = Pods.PodCluster.Member(id, "", "'linux_info':{'shm_size':3}").Container,
        };
        const string Writer = "echo shared > /dev/shm/word && ! head -c 4000000 /dev/zero > /dev/shm/large";
        TaskInfo[] tasks =
        [
            Pods.PodCluster.Member(id, Writer, image, "init", team.User),
            Pods.PodCluster.Member($"{id}-reader", "cat /dev/shm/word || echo alone", image + fields, "main", team.User),
        ];

        await TeamsCluster.Launch(
            team, backend, [.. tasks.Select(task => task with { Resources = executor.Resources, Executor = executor, Group = new(id) })]);
        var end = await team.Framework.Reaches($"{id}-reader", TaskState.Finished);

        Assert.True(end.State == TaskState.Finished, end.Message);
        Assert.Equal(expected + "\n", cluster.OutputOf(backend, id));
    }

    private static Volume Mount(string source, string target) => new() { HostPath = source, ContainerPath = target, Mode = VolumeMode.Rw };

    private static string ScriptFor(IEnumerable<Volume> volumes)
    {
        var script = new StringBuilder(
            "cd $MESOS_SANDBOX; exec 2> /dev/null; id -u; id -g; echo \"$COLOUR|$EMPTY|$MESOS_ALLOCATION_ROLE\"");
        foreach (var (index, volume) in volumes.Index())
        {
            var at = volume.ContainerPath;
            script.Append($"; stat -c '%u:%g %F' {at}; cat {at} {at}/name; ls {at}/; touch {at}/from-{index} || echo unwritten");
        }

        return script.ToString();
    }

    private static string Tree(string folder) => string.Join(
        ' ', Directory.GetFileSystemEntries(folder, "*", SearchOption.AllDirectories).Select(path => path[folder.Length..]).Order());

    private TaskInfo TaskOf(string id, Team team, Backend backend, string script, Volume[] volumes) => TestFramework.Command(id, "") with
    {
        Resources = TeamsCluster.ShareOf(team),
        Command = new()
        {
            Value = script,
            User = team.User,
            Environment = [new("COLOUR", "light = blue"), new("EMPTY", "")],
            Container = cluster.ImageOf(backend) is { } image ? new() { Image = image, Options = ["--net=none"] } : null,
        },
        Container = new() { Type = ContainerType.Mesos, Volumes = [.. volumes] },
    };

    private async Task<string> Observe(int seed, Backend backend)
    {
        var random = new Random(seed);
        var team = cluster[seed % 3 == 0 ? "ops" : "ada"];
        var id = $"seed-{seed}-{backend}";
        var home = $"{cluster.Folder}/{id}";
        var setup = new StringBuilder(
            $"mkdir -p {home}/sources {home}/places; cd {home}/places; mkdir -p {string.Join(' ', Places)}; cd ../sources");

        string[] targets = [.. Places.Select(place => $"{home}/places/{place}"), .. RelativePlaces];
        random.Shuffle(targets);
        List<Volume> volumes = [];
        foreach (var (index, target) in targets.Take(random.Next(2, 7)).Index())
        {
            var source = random.Next(4) == 0 ? $"made/{index}" : $"{home}/sources/{index}";
            var isFile = target == RelativePlaces[1] && source.StartsWith('/');
            setup.Append(isFile ? $"; echo file > {index}" : $"; mkdir {index}; echo {index} > {index}/name");

            // Most read-only sources have the mount points that other volumes may need. A task fails under every backend without them.
            var mode = random.Next(3) == 0 ? VolumeMode.Ro : VolumeMode.Rw;
            if (mode == VolumeMode.Ro && !isFile && random.Next(4) > 0) setup.Append($"; mkdir -p {index}/b/c {index}/c {index}/long-name");
            volumes.Add(Mount(source, target) with { Mode = mode });
        }

        await TeamsCluster.Shell($"{setup}; chown -R {team.User}: .");
        var end = await TeamsCluster.Run(team, backend, TaskOf(id, team, backend, ScriptFor(volumes), [.. volumes]));
        if (end.State != TaskState.Finished)
        {
            Assert.True(end.Message!.Contains("read-only file system", StringComparison.OrdinalIgnoreCase), $"{backend}: {end.Message}");
            return "a mount point is missing in a read-only volume";
        }

        var made = $"{cluster.SandboxesOf(backend, id).Single()}/made";
        var seen = $"{cluster.OutputOf(backend, id)}{Tree($"{home}/sources")}\n{(Directory.Exists(made) ? Tree(made) : "")}";
        return seen.Replace(home, "HOME", StringComparison.Ordinal);
    }

    private TaskInfo InImage(string id, Backend backend, string command, params string[] options) => TestFramework.Command(id, "") with
    {
        Resources = TeamsCluster.ShareOf(cluster["bob"]),
        Command = new()
        {
            Value = command,
            User = cluster["bob"].User,
            Container = new() { Image = cluster.ImageOf(backend)!, Options = [.. options] },
        },
    };
}
