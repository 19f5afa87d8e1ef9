using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Secure;

/// <summary>The manual's procedure that replaces the cluster key, and its cures for those who miss it.</summary>
public sealed class KeyRotationTests
{
    /// <summary>The stopped agents must keep their IDs, however long the steps in between take.</summary>
    private const string Silo = "silo --max_slave_ping_timeouts=1000";

    [Fact]
    public async Task The_key_changes_while_a_task_runs_and_a_copy_of_the_former_folder_gives_no_login()
    {
        await using var postgres = await PostgresServer.Start();
        await using var mesos = new Operator();
        var databases = $"--cluster_database='{await postgres.CreateDatabase("c")}' --log_replicas='{await postgres.CreateDatabase("l")}'";
        var init = await mesos.Run($"init --work_dir=first {Operator.OnLoopback()} --certificate_lifetime=50secs {databases}");
        var first = await mesos.Start($"{Silo} --work_dir=first");
        var siloToken = await mesos.Run("token create --kind=silo");
        var second = await mesos.Start($"{Silo} --work_dir=second {Operator.OnLoopback()} --join={siloToken}");
        var token = init.Split('=')[^1];
        await mesos.Start(Agent("localhost"));
        await mesos.Run("service run --name=web --command='echo $$; exec sleep 1000'");
        var process = await mesos.Run("logs web");
        await Operator.Stop(await mesos.Start(Agent("late")));
        await Operator.Stop(await mesos.Start(Agent("missed")));
        await mesos.Run("login", "ada", await mesos.Run("user add ada --kind=reader"));
        await Operator.Stop(second);
        await using var copy = TestShell.Start("cd $1; mkdir leaked; cp -a first/security leaked", mesos.Folder);
        Assert.Equal(0, await copy.Exit());
        await mesos.Run("init --login --work_dir=leaked", "thief");
        await using var shell = mesos.Begin("exec web -- sh -c 'echo inside; sleep 1000'", "thief");
        await shell.Line("inside");

        await mesos.Refused("do not run", "key rotate");
        await mesos.Run("key rotate --force");
        await mesos.Refused("No operator", "key rotate --force");
        await mesos.Run("login", input: await mesos.Run("user update admin --new_secret"));
        Assert.NotEqual(0, await shell.Exit());
        await mesos.Run("whoami", "ada");
        await mesos.Start($"{Silo} --work_dir=second");
        await mesos.Start(Agent("late"));
        await Eventually.Holds("all running machines have the new key", async () =>
            (await mesos.Json("key show"))["lagging"]!.ToJsonString() == """["agent missed","user ada"]""");
        await mesos.Refused("agent missed, user ada", "key rotate");
        await mesos.Run("key rotate --force");

        await Operator.Stop(first);
        await Eventually.Holds("the copy is reached", async () => (await mesos.Try("exec web -- true")).Code == 0);
        Assert.Equal(process, await mesos.Run("logs web"));
        await mesos.Refused("refused authentication", "whoami", "thief");
        await mesos.Refused("refused authentication", "whoami", "ada");

        // The agent exits while its short certificate is valid. After that it only keeps trying to renew, and names the same cure.
        await using (var missed = mesos.Begin(Agent("missed"), "admin"))
        {
            await missed.Says("delete its file security/credential");
        }

        File.Delete($"{mesos.Folder}/missed/security/credential");

        // The first token names only the silo that has stopped.
        token = await mesos.Run("token create");
        await mesos.Start(Agent("missed"));
        Assert.Equal(3, (await mesos.Json("node list")).AsArray().Count(node => (string?)node!["kind"] == "agent"));

        var backup = await mesos.Try("backup --work_dir=leaked backup");
        Assert.Contains("older than the key", backup.Errors, StringComparison.Ordinal);
        await TheFormerFolderIsNamedAfterARestore(mesos);
        Assert.DoesNotContain("mesos-key-", mesos.Transcript, StringComparison.Ordinal);

        string Agent(string name) => $"agent --work_dir={name} --hostname={name} --port=0 --join={token}";
    }

    private static async Task TheFormerFolderIsNamedAfterARestore(Operator mesos)
    {
        var restored = await mesos.Try("restore backup --work_dir=restored");
        Assert.Equal((0, ""), (restored.Code, restored.Errors));
        Assert.Contains("Now put your newest copy", restored.Printed, StringComparison.Ordinal);

        const string Copy = "cd $1; cp -a leaked/security restored; echo {} > restored/security/settings.json";
        await using var copy = TestShell.Start(Copy, mesos.Folder);
        Assert.Equal(0, await copy.Exit());
        var port = FreePorts.Next();
        await mesos.Start(
            $"silo --work_dir=restored --ip=127.0.0.1 --port={port} --silo_port={FreePorts.Next()} --gateway_port={FreePorts.Next()}");
        await Eventually.Holds("the silo says why it is not ready", async () =>
        {
            var script = $"curl -s --cacert $1/restored/security/ca.crt https://127.0.0.1:{port}/master/ready";
            await using var curl = TestShell.Start(script, mesos.Folder);
            await curl.Exit();
            return curl.Printed.Contains("older than the cluster key", StringComparison.Ordinal);
        });
    }
}
