using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Deployment;

/// <summary>
/// This build takes over a cluster from <c>mesos init</c> of release 0.2.0. The release writes the data anew for each test, because the
/// certificates in a stored fixture would expire.
/// </summary>
[Collection(CompilingTests.Name), Trait("Category", "Long")]
public sealed class SecureUpgradeTests : IAsyncDisposable
{
    private const string Web = """
        id: shop/web
        role: shop
        user: daemon
        cmd: exec sleep 1000
        cpus: 0.1
        secrets: {key: {source: /shop/key}}
        env: {KEY: {secret: key}}
        """;

    private readonly Operator _mesos = new();
    private readonly int _agentPort = FreePorts.Next();

    public ValueTask DisposeAsync() => _mesos.DisposeAsync();

    [Theory, InlineData(false), InlineData(true)]
    public async Task Users_tokens_machines_and_secrets_outlast_an_upgrade(bool restoresBackup)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "tasks of other users need root");
        _mesos.CommandLine = $"{await ReleasedPrograms.Build(ReleasedPrograms.Format3)}/Cli/MesosOrleans.Cli.dll";
        var token = (await _mesos.Run($"init {Operator.OnLoopback()} --work_dir=silo")).Split('=')[^1];
        var silo = await _mesos.Start("silo --work_dir=silo");
        var agent = await _mesos.Start($"agent --work_dir=agent --port={_agentPort} --join={token} --no-kill_tasks_on_exit");
        var task = await StartWork();
        await _mesos.Run("backup --work_dir=silo backup");

        _mesos.CommandLine = TestProgram.PathOf("Cli");
        await Operator.Stop(silo);
        if (restoresBackup)
        {
            await _mesos.Run("restore --work_dir=restored backup");
            Directory.Move($"{_mesos.Folder}/silo/security", $"{_mesos.Folder}/restored/security");
        }

        await _mesos.Start($"silo --work_dir={(restoresBackup ? "restored" : "silo")}");
        await AssertHasSecret(task);

        await Operator.Stop(agent);
        await _mesos.Start($"agent --work_dir=agent --port={_agentPort}");
        await AssertHasSecret(task);

        await _mesos.Run("service restart shop/web", "ada");
        var replacement = Assert.Single(await _mesos.Tasks("shop/web", "ada"));
        Assert.NotEqual(task, replacement);
        await AssertHasSecret(replacement);
        await _mesos.Refused("ada", "user add bob --kind=reader", "ada");
        await _mesos.Start($"agent --work_dir=second --port={FreePorts.Next()} --hostname=second --join={token}");
    }

    /// <summary>Adds a user, who runs a service with a secret. Returns the ID of its task.</summary>
    private async Task<string> StartWork()
    {
        var code = await _mesos.Run("user add ada --roles=shop --unix_users=daemon");
        await _mesos.Run("login", "ada", code);
        await _mesos.Run("secret set shop/key", "ada", "s3cret");
        await _mesos.Run("service run -", "ada", Web);
        return Assert.Single(await _mesos.Tasks("shop/web", "ada"));
    }

    private Task AssertHasSecret(string task) => Eventually.Holds($"{task} shows its secret to its owner", async () =>
        (await _mesos.Try($"exec {task} -- printenv KEY", "ada")).Printed == "s3cret");
}
