using System.Net;
using MesosOrleans.Connection;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Libprocess;

[Trait("Category", "Long")]
public sealed class DriverDeploymentTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mesos-test-").FullName;

    [Fact]
    public async Task Behind_one_address_a_driver_without_a_failover_timeout_outlives_each_silo()
    {
        var shared = $"127.0.0.1:{FreePorts.Next()}";
        await using var silos = await TestSilos.Start(
            3, 1, $"--libprocess_address={shared}", "--authenticate", $"--credentials={GuardedCluster.Write(_folder)}");
        await using var driver = new TestDriver(shared);
        var turn = 0;
        void Balance()
        {
            int[] running = [.. silos.Running()];
            driver.Peer.Unlink();
            driver.Peer.Route = IPEndPoint.Parse(silos.AddressOf(running[turn++ % running.Length]));
        }

        Assert.True(await driver.LogIn(GuardedCluster.Ada, Balance));
        Balance();
        Assert.Equal($"master@{shared}", (await driver.Register()).Pid);
        string[] tasks = ["t0", "t1", "t2"];
        await driver.Launch(await driver.Offer(), tasks.Select(task => TestFramework.Command(task, "sleep 600")));
        foreach (var task in tasks)
        {
            await driver.Reaches(task, ToldState.Running);
        }

        foreach (var (index, task) in tasks.Index())
        {
            silos.Silos[index].Signal(index == 1 ? "TERM" : "KILL");
            await silos.Silos[index].Exit();
            Balance();
            await driver.Kill(task);
            await driver.Reaches(task, ToldState.Killed);
            await silos.StartSilo(index);
        }

        Assert.Equal(1, driver.Peer.Counts.Where(kind => kind.Key.Contains(".Framework")).Sum(kind => kind.Value));
    }

    [Fact]
    public async Task An_offer_whose_answer_may_be_lost_with_a_silo_is_rescinded_and_made_again()
    {
        await using var silos = await TestSilos.Start(2, 1);
        await using var driver = new TestDriver(silos.AddressOf(0));
        await driver.Register();
        await driver.Offer();

        await silos.Silos[0].Kill9();

        // The first rescind may come from the agent's new session. The offer after it has no such cause.
        await driver.Peer.Receive(SchedulerMessages.RescindResourceOffer);
        var next = await driver.Offer();
        await driver.Peer.Receive(SchedulerMessages.RescindResourceOffer);
        Assert.Equal(next.SlaveId, (await driver.Offer()).SlaveId);
    }

    [Fact]
    public async Task A_driver_must_authenticate_from_its_address_and_keep_its_credential()
    {
        var credentials = GuardedCluster.Write(_folder);
        await using var cluster = await TestCluster.Start(0, "--authenticate", $"--credentials={credentials}");
        await using var driver = new TestDriver(cluster.Master);
        Assert.True(await driver.LogIn(GuardedCluster.Ada));
        driver.Peer.Unlink();
        driver.Peer.Source = IPAddress.Parse("127.0.0.2");

        await driver.Subscribe(TestDriver.Plain);
        Assert.EndsWith("is not authenticated", await driver.Error());

        Assert.True(await driver.LogIn(GuardedCluster.Ada));
        await driver.Register();
        await File.WriteAllTextAsync(credentials, "bob other\n");
        Assert.Equal("Principal 'ada' is no longer in --credentials", await driver.Error());
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task TLS_covers_both_directions_and_plain_text_needs_the_downgrade(bool downgrades)
    {
        foreach (var kind in new[] { "silo", "agent" })
        {
            await using var script =
                TestProgram.StartCommand([Path.Combine(Repository.Root, "deploy/certificates.sh"), _folder, kind, kind, "127.0.0.1"]);
            Assert.Equal(0, await script.Exit());
        }

        string[] Flags(string name) =>
            [$"--tls_cert={_folder}/{name}.crt", $"--tls_key={_folder}/{name}.key", $"--tls_ca={_folder}/ca.crt"];
        await using var cluster = await TestCluster.Start(0, [.. Flags("silo"), $"--{(downgrades ? "" : "no-")}libprocess_downgrade"]);
        await cluster.StartAgent(Flags("agent"));
        using var tls = TlsIdentity.Load($"{_folder}/agent.crt", $"{_folder}/agent.key", $"{_folder}/ca.crt");
        await using var secure = new TestDriver(cluster.Master, tls: tls);
        await using var plain = new TestDriver(cluster.Master, isLegacy: true);

        await secure.Register();
        await secure.Launch(await secure.Offer(), TestFramework.OfExecutor("t", DriverTests.Executor, ""));
        await secure.Reaches("t", ToldState.Running);

        await plain.Subscribe(TestDriver.Plain);
        await (downgrades ? (Task)plain.Peer.Receive(SchedulerMessages.FrameworkRegistered) : cluster.Silo.Says("uses no TLS"));
    }

    [Fact]
    public async Task A_silo_without_libprocess_says_which_flag_is_missing()
    {
        await using var cluster = await TestCluster.Start(0, "--libprocess=false");
        await using var driver = new TestDriver(cluster.Master);

        await driver.Subscribe(TestDriver.Plain);

        await cluster.Silo.Says("start this process with --libprocess");
        Assert.Empty(driver.Peer.Counts);
    }

    [Fact]
    public async Task A_process_outside_an_executor_cannot_register_in_its_name()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "The executor must run as another user than the test.");
        await using var cluster = await TestCluster.Start(1);
        File.SetUnixFileMode(cluster.Folder, File.GetUnixFileMode(cluster.Folder) | UnixFileMode.OtherExecute);
        await using var driver = new TestDriver(cluster.Master);
        await driver.Register(TestDriver.Plain with { User = "nobody" });
        File.Copy(DriverTests.ExecutorScript, $"{cluster.Folder}/executor.py");
        await driver.Launch(await driver.Offer(), TestFramework.OfExecutor("t", $"exec python3 {cluster.Folder}/executor.py", ""));
        var executor = (await driver.Reaches("t", ToldState.Running)).Update.ExecutorId!.Value;
        await using var stranger = new TestPeer("executor(1)", $"slave(1)@127.0.0.1:{(await driver.Offer()).Url!.Address.Port}");

        await stranger.Send(ExecutorMessages.RegisterExecutor, new(driver.Id, executor));

        await cluster.Agents[0].Says("the connection is not from the container or user of executor");
        Assert.Empty(stranger.Counts);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
