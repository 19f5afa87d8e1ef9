using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Secure;

public sealed class EndedRightsTests : IAsyncDisposable
{
    private readonly Operator _mesos = new();

    public ValueTask DisposeAsync() => _mesos.DisposeAsync();

    [Fact]
    public async Task A_restore_brings_back_no_user_grant_or_secret_that_has_ended_since_the_backup()
    {
        await _mesos.Run($"init {Operator.OnLoopback()} --work_dir=silo");
        var silo = await _mesos.Start("silo --work_dir=silo");
        await _mesos.Run("user add leaver --kind=reader");
        await _mesos.Run("privilege allow revoked --privileges=device");
        await _mesos.Run("privilege allow kept --privileges=device");
        await _mesos.Run("publish allow revoked --ports=8000");
        await _mesos.Run("queue allow revoked --max_priority=5");
        foreach (var name in new[] { "removed", "replaced", "kept" })
        {
            await _mesos.Run($"secret set {name}", input: "leaked");
        }

        await _mesos.Run("backup --work_dir=silo backup");
        await _mesos.Run("user remove leaver");
        await _mesos.Run("secret remove removed");
        await _mesos.Run("secret set replaced", input: "new");
        await _mesos.Run("publish revoke revoked");
        await _mesos.Run("queue revoke revoked");
        await _mesos.Run("privilege revoke revoked");
        await silo.Kill9();

        await _mesos.Run("restore backup --work_dir=restored");
        Directory.Move($"{_mesos.Folder}/silo/security", $"{_mesos.Folder}/restored/security");
        silo = await _mesos.Start("silo --work_dir=restored");
        await silo.Says("has dropped the saved value");

        await Eventually.Holds("the service scheduler runs", async () => (await _mesos.Try("queue grants")).Code == 0);
        Assert.DoesNotContain("leaver", await _mesos.Run("user list"), StringComparison.Ordinal);
        foreach (var list in new[] { "privilege list", "publish list", "queue grants" })
        {
            Assert.DoesNotContain("revoked", await _mesos.Run(list), StringComparison.Ordinal);
        }

        Assert.Contains("kept", await _mesos.Run("privilege list"), StringComparison.Ordinal);
        Assert.Equal(["kept usable", "replaced unusable"], await Secrets());
        await _mesos.Run("secret set replaced", input: "new");
        Assert.Equal(["kept usable", "replaced usable"], await Secrets());
    }

    private async Task<IEnumerable<string>> Secrets() => (await _mesos.Json("secret list")).AsArray()
        .Select(secret => $"{secret!["name"]} {(secret["problem"] is null ? "usable" : "unusable")}");
}
