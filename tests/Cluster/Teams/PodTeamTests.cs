using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Teams;

public sealed class PodTeamTests : IAsyncDisposable
{
    private readonly TeamCluster _teams = new();

    public ValueTask DisposeAsync() => _teams.DisposeAsync();

    [Fact]
    public async Task A_team_reaches_the_containers_and_secrets_of_its_own_pod_and_of_no_other()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "tasks of other users need root");
        await _teams.Start();
        var (shop, ads) = (_teams.Api("shop"), _teams.Api("ads"));
        await shop.Expect(200, "PUT secrets/key?role=shop", "{'value':'Y2xhc3NpZmllZA=='}");
        await ads.Expect(422, "POST pods", Pod("ads", TeamCluster.AdsUser));
        await ads.Expect(403, "POST pods", Pod("shop", TeamCluster.AdsUser));

        await shop.Deploy("POST services", Pod("shop", TeamCluster.ShopUser));

        var (code, output) = await _teams.Mesos("shop", "exec", "web:side", "--", "sh", "-c", "id -un; printenv KEY; cat key");
        Assert.Equal((0, $"{TeamCluster.ShopUser}\nclassified\nclassified"), (code, output.Trim()));
        Assert.Contains("web#0:side | hello", (await _teams.Mesos("shop", "logs", "web")).Output, StringComparison.Ordinal);
        Assert.NotEqual(0, (await _teams.Mesos("ads", "logs", "web:side")).Code);
        Assert.NotEqual(0, (await _teams.Mesos("ads", "exec", "web", "--", "true")).Code);
        foreach (var path in (string[])["/master/state", "/master/slaves", "/v2/groups"])
            Assert.DoesNotContain("web.instance-", (await _teams.Send("ads", "GET", path)).Text, StringComparison.Ordinal);
    }

    private static string Pod(string role, string user)
    {
        const string Work = "'exec':{'command':{'shell':'echo hello; exec sleep 1000'}},'resources':{'cpus':0.1,'mem':32}";
        return $"{{'id':'web','role':'{role}','user':'{user}',"
            + "'secrets':{'key':{'source':'key'}},'volumes':[{'name':'key','secret':'key'}],'containers':["
            + "{'name':'main'," + Work + "},{'name':'side','lifecycle':{'role':'sidecar'},'environment':{'KEY':{'secret':'key'}},"
            + "'volumeMounts':[{'name':'key','mountPath':'key'}]," + Work + "}]}";
    }
}
