using MesosOrleans.Tests.Containers.Running;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Networks;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Services;

/// <summary>Compose files on a secure cluster, whose first machine has the OCI backend and whose second has Docker's engine.</summary>
public sealed class ComposeTests
{
    private static readonly string Project = $"{Repository.Root}/tests/EndToEnd/Services/Compose";

    [Fact]
    public async Task A_members_stack_survives_an_update_a_rollback_and_a_drain_and_roots_volumes_get_the_images_owners()
    {
        Assert.SkipUnless(TestNetwork.IsPossible, "network namespaces need root");
        await using var network = await TestNetwork.Start(2);
        var first = network.Machines[0];
        var second = network.Machines[1];
        await using var engine = new DockerEngine { On = second };
        await engine.InitializeAsync();
        await using var mesos = new Operator();
        await MakeImage(mesos, engine);

        var token = (await mesos.Run($"init --ip={first.Address} --work_dir=silo")).Split('=')[^1];
        await mesos.Start("silo --work_dir=silo", first);
        var oci = $"agent --join={token} --work_dir=oci --image_providers=docker --docker_store_dir=store "
            + $"--network_bridge_lease_dir={mesos.Folder}/leases";
        string[] withImages = [.. first.Enter, "env", $"CONTAINERIZER_IMAGES={mesos.Folder}/images"];
        var agent = await mesos.StartThrough(withImages, oci);
        await mesos.Start($"agent --join={token} --work_dir=docker --containerizers=docker,mesos --docker_socket={engine.Socket}", second);
        await mesos.Run("login", "ada", await mesos.Run("user add ada --roles=shop --unix_users=daemon"));
        await mesos.Run("publish allow shop --ports=8080");

        // The volumes must not be on the machine that is drained.
        var home = $"x-mesos: {{constraints: [[hostname, IS, {first.Address}]]}}";
        var placement = mesos.Write("placement.yaml", $"services:\n  db:\n    {home}\n  proxy:\n    {home}");
        var stack = $"{Project}/compose.yaml --override={placement} --var PASSWORD=swordfish";
        var plan = await mesos.Run($"service plan {stack} --var TAG=one", "ada");
        Assert.Contains("job store/migrate: create and run", plan, StringComparison.Ordinal);
        await mesos.Run($"service run {stack} --var TAG=one", "ada");

        using var http = new HttpClient { BaseAddress = new($"http://{first.Address}:8080") };
        (await http.PostAsync("orders", null)).EnsureSuccessStatusCode();
        Assert.Equal("from the image\n", await http.GetStringAsync("static/logo"));
        await Serves("one", release: "one");
        Assert.Equal([first.Address, second.Address], await HostsOfWeb());

        var database = await mesos.Tasks("store/db");
        await mesos.Run($"service run {stack} --var TAG=two", "ada");
        await Serves("two", release: "two");
        await mesos.Run("service rollback store", "ada");
        await Serves("one", release: "two");

        await mesos.Run($"drain {second.Address}");
        Assert.Equal([first.Address, first.Address], await HostsOfWeb());
        await agent.Kill9();
        await Serves("one", release: "two");
        var restart = RestartAndUndrain();
        await Task.WhenAll(restart, ServesUntil(restart));
        await Serves("one", release: "two");
        Assert.Equal(database, await mesos.Tasks("store/db"));
        Assert.DoesNotContain("swordfish", await mesos.Run("service list --json"), StringComparison.Ordinal);

        await NamesCopiesWithOldSecret(mesos);
        await UsesVolumeAsMember(mesos, first);
        await UsesVolumeAsMember(mesos, second);
        await FillsVolumeAsRoot(mesos, first);
        await FillsVolumeAsRoot(mesos, second);

        async Task Serves(string tag, string release)
        {
            for (var copy = 0; copy < 4; copy++)
            {
                Assert.Equal($"{tag} 1 PONG", await http.GetStringAsync("orders"));
            }

            Assert.Equal($"{release}\n", await http.GetStringAsync("static/release"));
        }

        async Task ServesUntil(Task end)
        {
            while (!end.IsCompleted)
            {
                await Serves("one", release: "two");
            }
        }

        async Task RestartAndUndrain()
        {
            await mesos.StartThrough(withImages, oci);
            await mesos.Run($"undrain {second.Address}");
        }

        async Task<string[]> HostsOfWeb() =>
            [.. (await mesos.Json("service status store/web"))["tasks"]!.AsArray().Select(task => (string)task!["host"]!).Order()];
    }

    private static async Task MakeImage(Operator mesos, DockerEngine engine)
    {
        var script = $"sh {Project}/make-image.sh; mkdir -p seeded/sub; echo kept > seeded/sub/a; ln -s sub/a seeded/link; "
            + "chmod 640 seeded/sub/a; chmod 750 seeded; chown -R 1234:1234 seeded";
        await engine.MakeImage("store", script);

        var root = $"{mesos.Folder}/images/mesos-test/store:1";
        RootFilesystem.Make(root);
        await using var shell = TestShell.Start($"set -e; cd \"$1\"; {script}", root);
        Assert.True(await shell.Exit() == 0, shell.Output);
    }

    private static async Task NamesCopiesWithOldSecret(Operator mesos)
    {
        const string File = """
            name: keyed
            secrets: {key: {environment: KEY}}
            services: {app: {image: "mesos-test/store:1", command: sleep 1000, stop_signal: SIGKILL, secrets: [key]}}
            """;
        await mesos.Run("service run - --var KEY=one", "ada", File);

        var same = await mesos.Try("service run - --var KEY=one", "ada", File);
        var changed = await mesos.Try("service run - --var KEY=two", "ada", File);

        Assert.DoesNotContain("old value", same.Errors, StringComparison.Ordinal);
        Assert.Contains("/keyed/app still has an old value of keyed/key", changed.Errors, StringComparison.Ordinal);
    }

    /// <summary>The first job needs the image's files beside its own. The second fails if it can write by any path.</summary>
    private static Task<string> UsesVolumeAsMember(Operator mesos, TestMachine machine) => mesos.Run(
        "service run -", "ada", $$"""
        name: member-{{machine.Address}}
        x-mesos: {constraints: [[hostname, IS, {{machine.Address}}]]}
        volumes: {data: {} }
        configs: {own: {content: own} }
        services:
          filled:
            image: mesos-test/store:1
            volumes: ["data:/var"]
            configs: [{source: own, target: /var/log/own}]
            command: sh -ec 'test -d /var/log/nginx; test -d /var/lib/postgresql; test $$(cat /var/log/own) = own'
          reader:
            image: mesos-test/store:1
            restart: "no"
            volumes: ["data:/data:ro"]
            command: sh -ec 'cd $$MESOS_SANDBOX/.volumes/0/files; test -d log; if touch new || touch /data/new; then exit 1; fi'
            depends_on: {filled: {condition: service_completed_successfully} }
        """);

    /// <summary>The job fails unless its user finds the image's files, with their owner and modes, and can write beside them.</summary>
    private static Task<string> FillsVolumeAsRoot(Operator mesos, TestMachine machine) => mesos.Run("service run -", input: $$"""
        name: on-{{machine.Address}}
        x-mesos: {constraints: [[hostname, IS, {{machine.Address}}]]}
        volumes: {data: {} }
        services:
          check:
            image: mesos-test/store:1
            user: alice
            restart: "no"
            volumes: ["data:/seeded"]
            working_dir: /seeded
            command: sh -ec 'touch new; test "$$(stat -c %u:%a . sub/a | busybox xargs) $$(cat link)" = "1234:750 1234:640 kept"'
        """);
}
