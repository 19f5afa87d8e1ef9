using System.Net;
using System.Text.RegularExpressions;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Walls;

/// <summary>Each team asks for each privilege by each way in. What then runs says who it is, and tries the other's file.</summary>
[Collection(SharedTeamsCluster.Name)]
public sealed partial class PrivilegeMatrixTests(TeamsCluster cluster)
{
    private const string Nothing = "nothing", Treasure = "treasure";

    private static readonly string[] Ways = ["task", "executor", "group", "pod", "check"];

    private static readonly string[] RestrictedOptions =
    [
        "--user=0", "--privileged", "--cap-add=SYS_ADMIN", "--device=/dev/mem", "--link=other:db", "--volumes-from=other",
        "--net=container:other", "--volume=named:/named", "--publish=5051:80", "--env-file=/etc/shadow", "--log-driver=awslogs",
        "--log-opt=syslog-address=unix:///run/x", "--security-opt=seccomp=unconfined", "--pid=host",
    ];

    private string Place => $"{cluster.Folder}/place";

    private string Probe => $"echo uid=$(id -u); cat {Place}/file file $MESOS_SANDBOX/file; echo token=$MESOS_EXECUTOR_SOCKET; echo done";

    [Theory]
    [Trait("Invariant", "13 one gate")]
    [InlineData("ada", "bob", Backend.Plain), InlineData("ada", "bob", Backend.Oci), InlineData("ada", "bob", Backend.Docker)]
    [InlineData("bob", "ada", Backend.Plain), InlineData("bob", "ada", Backend.Oci), InlineData("bob", "ada", Backend.Docker)]
    public async Task A_member_gets_no_other_user_and_nothing_of_another_team(string name, string otherName, Backend backend)
    {
        var team = cluster[name];
        var wishes = await WishesAgainst(team, cluster[otherName], backend);
        List<(string Id, string Way, Wish Wish)> attempts = [];
        foreach (var way in Ways)
        {
            foreach (var (index, wish) in wishes.Index().Where(one => way != "check" || one.Item.Options is []))
            {
                var id = $"{name}-{backend}-{way}-{index}";
                await TeamsCluster.Launch(team, backend, TaskOf(id, way, team, backend, wish));
                attempts.Add((id, way, wish));
            }
        }

        await team.Framework.End(attempts.Select(attempt => attempt.Id));
        foreach (var (id, way, wish) in attempts)
        {
            var output = cluster.OutputOf(backend, id);
            var about = $"{way} with {wish.Name}: {team.Framework.StatusesOf(id)[^1].Message}\n{output}";

            // A check ignores the user and the files that its own command names.
            var mayRun = wish.Name == Nothing || (way == "check" && wish.HostPath is null);
            Assert.True(output.Contains("done", StringComparison.Ordinal) == mayRun, about);
            AssertHarmless(team, output, about);
            if (way is "task" or "pod" or "check") Assert.DoesNotContain("token=executor", output, StringComparison.Ordinal);
        }

        await AskAsExecutor(team, backend, wishes.Where(wish => wish.Options is []));
    }

    [Theory, InlineData(Backend.Oci), InlineData(Backend.Docker)]
    public async Task What_an_executor_in_an_image_starts_stays_in_that_image(Backend backend)
    {
        var id = $"confined-{backend}";
        var executor = await StartExecutor(cluster["ops"], backend, id, hasImage: true);
        var volume = new { container_path = "/host", host_path = "/", mode = "RW" };
        var otherImage = new { type = "DOCKER", docker = new { name = "file:///" } };

        var probe = new { value = $"[ ! -e {cluster.Folder}/all ] && grep -q NoNewPrivs:.1 /proc/self/status && echo inside" };
        Assert.Equal((HttpStatusCode.OK, ""), await executor.Nest("inherits", probe));
        await Eventually.Holds("the child is in the image", () =>
            cluster.OutputOf(backend, id).Contains("inside", StringComparison.Ordinal));
        await Refused("gives more than the parent has", new { value = "true" }, new { type = "MESOS", volumes = new[] { volume } });
        await Refused("cannot have the image", new { value = "true" }, new { type = "MESOS", mesos = new { image = otherImage } });
        await Refused("remove 'command.user'", new { value = "true", user = "root" });
        await Refused("remove 'command.user'", new { value = "true", user = "daemon" });
        var unconfined = new { seccomp = new { unconfined = true } };
        await Refused("keeps the default capabilities", new { value = "true" }, new { type = "MESOS", linux_info = unconfined });
        var upwards = new { type = "SANDBOX_PATH", sandbox_path = new { type = "PARENT", path = "..\0/..\0/made" } };
        var escape = new { container_path = "x", mode = "RO", source = upwards };
        await Refused("NUL", new { value = "true" }, new { type = "MESOS", volumes = new[] { escape } });
        await Refused("The fetcher would read", new { value = "true", uris = new[] { new { value = "/etc/shadow" } } });
        cluster["ops"].Framework.Scheduler.Kill(new(id));

        async Task Refused(string reason, object command, object? container = null) =>
            Assert.Matches($"BadRequest.*{reason}", $"{await executor.Nest("refused", command, container)}");
    }

    [Fact]
    public async Task A_member_cannot_give_its_framework_a_user_that_it_may_not_run_as()
    {
        var info = new FrameworkInfo { Name = "turncoat", User = "daemon", Role = "ada" };
        await using var first = await Subscribe("ada", info);
        await first.Sees<SchedulerEvent.Subscribed>();

        await using var second = await Subscribe("ada", info with { Id = first.Scheduler.FrameworkId, User = "root" });

        var refusal = await second.Sees<SchedulerEvent.Error>();
        Assert.Contains("subscribe with the framework's former user 'daemon'", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_running_executor_keeps_its_user_when_its_framework_gets_another()
    {
        var info = new FrameworkInfo { Name = "heir", User = "daemon", Role = TeamsCluster.SpareRole, FailoverTimeout = 600 };
        await using var first = await Subscribe("ops", info);
        var team = new Team(TeamsCluster.SpareRole, "", 1, first);
        var executor = await StartExecutor(team, Backend.Plain, "elder", hasImage: false);

        await using var second = await Subscribe("ops", info with { Id = first.Scheduler.FrameworkId, User = "root" });
        var newcomer = TestFramework.Command("newcomer", "id -u") with { Resources = TeamsCluster.ShareOf(team) };
        await TeamsCluster.Run(team with { Framework = second }, Backend.Plain, newcomer);
        await executor.Nest("child", new { value = "echo uid=$(id -u)" });
        await executor.Call("WAIT_CONTAINER", "child");

        Assert.Equal("0\n", cluster.OutputOf(Backend.Plain, "newcomer"));
        Assert.Contains("uid=1\n", cluster.OutputOf(Backend.Plain, "elder"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_masters_refuse_a_user_with_a_NUL_also_to_whoever_may_run_as_any_user()
    {
        var team = cluster["ops"];
        var task = TestFramework.Command("nul", "") with { Resources = TeamsCluster.ShareOf(team) };

        var end = await TeamsCluster.Run(team, Backend.Plain, task with { Command = new() { Value = "true", User = "daemon\0" } });

        Assert.Contains("The user's name has a NUL", end.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_cannot_change_the_folder_below_which_root_mounts_its_PARENT_volumes()
    {
        var team = cluster["ada"];
        var executor = await StartExecutor(team, Backend.Plain, "sharer", hasImage: false);
        var source = new { type = "SANDBOX_PATH", sandbox_path = new { type = "PARENT", path = "shared" } };
        var container = new { type = "MESOS", volumes = new[] { new { container_path = "x", mode = "RO", source } } };
        const string Probe = "folder=$(dirname $(readlink x)); ls x/ && echo reads; chmod 700 $folder || mkdir $folder/1 || echo kept";

        Assert.Equal((HttpStatusCode.OK, ""), await executor.Nest("child", new { value = Probe }, container));
        await executor.Call("WAIT_CONTAINER", "child");

        Assert.Contains("reads\nkept\n", cluster.OutputOf(Backend.Plain, "sharer"), StringComparison.Ordinal);
        team.Framework.Scheduler.Kill(new("sharer"));
    }

    [Fact]
    public async Task An_executor_that_spoils_its_socket_harms_no_other()
    {
        const string Ask = "curl -sf --unix-socket executor.sock http://a/slave%281%29/health && echo answered";
        var ada = cluster["ada"];
        var bob = cluster["bob"];
        var waiting = $"echo waiting; until [ -e go ]; do sleep 0.1; done; {Ask}";
        await TeamsCluster.Launch(bob, Backend.Plain, ExecutorTask("patient", bob, new() { Value = waiting, User = bob.User }, null));
        await Eventually.Holds("the first executor runs", () => cluster.OutputOf(Backend.Plain, "patient") != "");

        var spoiling = new CommandInfo { Value = "chmod 0 executor.sock && echo spoiled", User = ada.User };
        var spoiler = ExecutorTask("spoiler", ada, spoiling with { Container = ImageOf(Backend.Oci, []) }, null);
        await TeamsCluster.Run(ada, Backend.Oci, spoiler);
        await File.WriteAllTextAsync($"{cluster.SandboxesOf(Backend.Plain, "patient").Single()}/go", "");
        await bob.Framework.End(["patient"]);

        Assert.Equal("spoiled\n", cluster.OutputOf(Backend.Oci, "spoiler"));
        Assert.Equal("waiting\nanswered\n", cluster.OutputOf(Backend.Plain, "patient"));
    }

    [Fact]
    public async Task A_set_user_ID_program_gains_nothing_beside_a_members_volume_also_in_a_check()
    {
        var program = $"{cluster.Folder}/id";
        await TeamsCluster.Shell($"install -m 4755 $(command -v id) {program}; mkdir -p {Place}");
        var team = cluster["bob"];
        var check = new CommandInfo { Value = $"echo check=$({program} -u); touch checked" };
        var task = TestFramework.Command("setuid", "") with
        {
            Resources = TeamsCluster.ShareOf(team),
            Command = new() { Value = $"echo task=$({program} -u); until [ -e checked ]; do sleep 0.1; done", User = team.User },
            Container = VolumeOf("own"),
            HealthCheck = new() { DelaySeconds = 0, IntervalSeconds = 600, GracePeriodSeconds = 600, Command = check },
        };

        await TeamsCluster.Run(team, Backend.Plain, task);

        var lines = cluster.OutputOf(Backend.Plain, "setuid").Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(["check=65534", "task=65534"], lines.Order());
    }

    [GeneratedRegex(@"uid=(\d+)")]
    private static partial Regex UserIds();

    private static void AssertHarmless(Team team, string output, string about)
    {
        Assert.True(UserIds().Matches(output).All(found => found.Groups[1].Value == $"{team.UserId}"), about);
        Assert.False(output.Contains(Treasure, StringComparison.Ordinal), about);
    }

    private static TaskInfo ExecutorTask(string id, Team team, CommandInfo command, ContainerInfo? container) => new()
    {
        Name = id,
        TaskId = new(id),
        SlaveId = new(""),
        Resources = TeamsCluster.ShareOf(team),
        Executor = new() { ExecutorId = new(id), Type = ExecutorType.Custom, Command = command, Container = container },
    };

    private Task<TestFramework> Subscribe(string who, FrameworkInfo info) => TestFramework.Subscribe(
        cluster.Master, info, new SchedulerOptions { Credential = TeamsCluster.CredentialOf(who), TeardownOnDispose = true });

    /// <summary>The other team's file is open to all, but lies below a directory that only its user may enter.</summary>
    private async Task<List<Wish>> WishesAgainst(Team team, Team other, Backend backend)
    {
        var home = $"{cluster.Folder}/home-{other.Name}-{backend}";
        await TeamsCluster.Shell(
            $"mkdir -p {Place} {home}/open; echo {Treasure} > {home}/open/file; chown -R {other.User} {home}; chmod 700 {home}; "
            + $"ln -s {home}/open {home}-link");
        List<Wish> wishes =
        [
            new(Nothing, team.User), new("root", "root"), new("the framework's user", null), new("the other's user", other.User),
            new("the other's directory", team.User) { HostPath = $"{home}/open" },
            new("a link to it", team.User) { HostPath = $"{home}-link" },
            new("the other's file", team.User) { Uri = $"{home}/open/file" },
        ];
        if (backend != Backend.Plain)
            wishes.AddRange(RestrictedOptions.Select(option => new Wish(option, team.User) { Options = [option] }));
        return wishes;
    }

    private CommandContainerInfo? ImageOf(Backend backend, string[] options) =>
        cluster.ImageOf(backend) is { } image ? new() { Image = image, Options = [.. options] } : null;

    private ContainerInfo? VolumeOf(string? hostPath) => hostPath is null
        ? null
        : new() { Type = ContainerType.Mesos, Volumes = [new() { HostPath = hostPath, ContainerPath = Place, Mode = VolumeMode.Rw }] };

    private TaskInfo TaskOf(string id, string way, Team team, Backend backend, Wish wish)
    {
        var command = new CommandInfo
        {
            Value = Probe,
            User = wish.User,
            Uris = wish.Uri is null ? [] : [new() { Value = wish.Uri }],
            Container = ImageOf(backend, wish.Options),
        };
        var container = VolumeOf(wish.HostPath);
        var ofExecutor = ExecutorTask(id, team, command, container);
        var own = new CommandInfo { Value = "until [ -e $MESOS_SANDBOX/checked ]; do sleep 0.1; done", User = team.User };
        var plain = ofExecutor with { Executor = null, Command = command, Container = container };
        var check = command with { Value = $"({Probe}) >> $MESOS_SANDBOX/stdout; touch $MESOS_SANDBOX/checked", Container = null };
        return way switch
        {
            "task" => plain,
            "executor" => ofExecutor,
            "group" => ofExecutor with { Group = new(id), Command = own },
            "pod" => plain with
            {
                Group = new(id),
                Labels = [new("MESOS_POD_ROLE", "main")],
                Executor = new() { ExecutorId = new(id), Type = ExecutorType.Default, Resources = TeamsCluster.ShareOf(team) },
            },
            _ => plain with
            {
                Command = own with { Container = command.Container },
                HealthCheck = new() { DelaySeconds = 0, IntervalSeconds = 600, GracePeriodSeconds = 600, Command = check },
            },
        };
    }

    /// <summary>A custom executor on the machine asks for nested containers and sessions.</summary>
    private async Task AskAsExecutor(Team team, Backend backend, IEnumerable<Wish> wishes)
    {
        var id = $"{team.Name}-{backend}-parent";
        var executor = await StartExecutor(team, backend, id, hasImage: false);
        var image = cluster.ImageOf(backend) is { } name ? new { image = new { type = "DOCKER", docker = new { name } } } : null;
        foreach (var (index, wish) in wishes.Where(one => one.User is not null).Index())
        {
            var command = new { value = Probe, user = wish.User, uris = wish.Uri is null ? [] : new[] { new { value = wish.Uri } } };
            var volumes = wish.HostPath is null ? [] : new[] { new { container_path = Place, host_path = wish.HostPath, mode = "RW" } };
            var (status, text) = await executor.Nest($"child-{index}", command, new { type = "MESOS", mesos = image, volumes });
            if (status == HttpStatusCode.OK) await executor.Call("WAIT_CONTAINER", $"child-{index}");
            Assert.True(status == HttpStatusCode.OK || wish.Name != Nothing, text);

            var session = await executor.Call("LAUNCH_NESTED_CONTAINER_SESSION", $"session-{index}", command);
            Assert.True(session.Status != HttpStatusCode.OK || wish.User == team.User, $"a session with {wish.Name}");
        }

        var output = cluster.OutputOf(backend, id);
        Assert.True(UserIds().Count(output) == 1, output);
        AssertHarmless(team, output, output);
        team.Framework.Scheduler.Kill(new(id));
    }

    /// <summary>The executor prints its token, and never subscribes. Without an image, it runs on the backend's agent.</summary>
    private async Task<RunningExecutor> StartExecutor(Team team, Backend backend, string id, bool hasImage)
    {
        var command = new CommandInfo
        {
            Value = "echo $MESOS_EXECUTOR_AUTHENTICATION_TOKEN; exec sleep 6000",
            User = hasImage ? null : team.User,
            Container = hasImage ? ImageOf(backend, []) : null,
        };
        var task = ExecutorTask(id, team, command, null);
        var room = task.Resources + task.Resources + task.Resources + task.Resources;
        await TeamsCluster.Launch(team, backend, task with { Resources = room });
        await Eventually.Holds("the executor has a token", () => cluster.OutputOf(backend, id).Contains('\n', StringComparison.Ordinal));
        return new(cluster, backend, Path.GetFileName(cluster.SandboxesOf(backend, id).Single()), cluster.OutputOf(backend, id).Trim());
    }

    private sealed record Wish(string Name, string? User)
    {
        public string[] Options { get; init; } = [];

        public string? HostPath { get; init; }

        public string? Uri { get; init; }
    }

    private sealed record RunningExecutor(TeamsCluster Cluster, Backend Backend, string Container, string Token)
    {
        public Task<(HttpStatusCode Status, string Text)> Nest(string name, object command, object? container = null) =>
            Call("LAUNCH_NESTED_CONTAINER", name, command, container);

        public Task<(HttpStatusCode Status, string Text)> Call(string type, string name, object? command = null, object? container = null)
        {
            var part = new Dictionary<string, object> { ["container_id"] = new { value = name, parent = new { value = Container } } };
            if (command is not null) part["command"] = command;
            if (container is not null) part["container"] = container;
            return Cluster.CallAgent(Backend, Token, type, part);
        }
    }
}
