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
        await _mesos.Run("login", "leaver", await _mesos.Run("user add leaver --kind=operator"));
        await _mesos.Run("service run --no-wait -", "leaver", "{id: left, cmd: sleep 600}");
        await _mesos.Run("job run -", "leaver", "{id: nightly, cmd: date, cron: '0 3 29 2 *'}");
        await _mesos.Run("login", "mover", await _mesos.Run("user add mover --kind=member --roles=shop,lab --unix_users=nobody"));
        await _mesos.Run("job run -", "mover", "{id: of-shop, role: shop, cmd: date, cron: '0 3 29 2 *'}");
        await _mesos.Run("job run -", "mover", "{id: of-lab, role: lab, cmd: date, cron: '0 3 29 2 *'}");
        await _mesos.Run("quota set shop --limit=cpus:77");
        await _mesos.Run("privilege allow revoked --privileges=device");
        await _mesos.Run("privilege allow kept --privileges=device");
        await _mesos.Run("publish allow revoked --ports=8000");
        await _mesos.Run("queue allow revoked --max_priority=5");
        await _mesos.Run("service run -", input: "{id: urgent, cmd: date, instances: 0, role: revoked, priority: 5}");
        Assert.Equal(5, await Priority());
        foreach (var name in new[] { "removed", "replaced", "kept" })
        {
            await _mesos.Run($"secret set {name}", input: "leaked");
        }

        await _mesos.Run("backup --work_dir=silo backup");
        await _mesos.Run("user remove leaver");
        await _mesos.Run("secret remove removed");
        await _mesos.Run("secret set replaced", input: "new");
        await _mesos.Run("publish revoke revoked");
        await _mesos.Run("service run -", input: "{id: urgent, cmd: date, instances: 0, role: revoked}");
        await _mesos.Run("queue revoke revoked");
        await _mesos.Run("privilege revoke revoked");
        await _mesos.Run("user update mover --roles=lab");
        Assert.True(await IsEnabled("of-shop"));
        await _mesos.Run("quota set shop --limit=cpus:55");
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

        await Eventually.Holds("the restored service has lost its priority", async () => await Priority() is null);
        Assert.Contains("kept", await _mesos.Run("privilege list"), StringComparison.Ordinal);
        Assert.Equal(["kept usable", "replaced unusable"], await Secrets());
        await _mesos.Run("secret set replaced", input: "new");
        Assert.Equal(["kept usable", "replaced usable"], await Secrets());

        await Eventually.Holds("the removed user's service and job are held", async () => await CountHeld() == 2);
        Assert.False(await IsEnabled("nightly"));
        await _mesos.Run("job resume nightly");
        await _mesos.Run("service restart --no-wait --force left");
        Assert.Equal(0, await CountHeld());

        await Eventually.Holds("the job in the lost role is paused", async () => !await IsEnabled("of-shop"));
        Assert.Contains("mover, who lost the role shop", (await _mesos.Try("status")).Printed, StringComparison.Ordinal);
        Assert.True(await IsEnabled("of-lab"));
        await Eventually.Holds("the lowered limit applies", async () =>
            (await _mesos.Run("quota")).Contains("55", StringComparison.Ordinal));
    }

    private async Task<bool> IsEnabled(string job) => (bool)(await _mesos.Json($"job status {job}"))["enabled"]!;

    private async Task<int> CountHeld() => (await _mesos.Try("status")).Printed.Split("this work of leaver").Length - 1;

    private async Task<int?> Priority() => (int?)(await _mesos.Json("service status urgent"))["priority"];

    private async Task<IEnumerable<string>> Secrets() => (await _mesos.Json("secret list")).AsArray()
        .Select(secret => $"{secret!["name"]} {(secret["problem"] is null ? "usable" : "unusable")}");
}
