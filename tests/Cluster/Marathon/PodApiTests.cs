using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Marathon;

public sealed class PodApiTests(MarathonSilo silo) : IClassFixture<MarathonSilo>
{
    private readonly MarathonClient _api = new(silo.Cluster.Master);

    [Fact]
    public async Task A_pod_is_created_changed_scaled_and_deleted()
    {
        using var probe = new HttpRequestMessage(HttpMethod.Head, $"http://{silo.Cluster.Master}/v2/pods");
        using var supported = await MarathonClient.Http.SendAsync(probe, TestContext.Current.CancellationToken);
        Assert.True(supported.IsSuccessStatusCode);
        var created = await _api.Expect(201, "POST pods", Pod("life/web"));
        await _api.Expect(409, "POST pods", Pod("life/web"));
        await _api.Expect(200, "PUT pods/life/web?force=true", Pod("life/web", "'environment':{'A':'b'}"));
        await _api.Expect(200, "PUT pods/life/web?force=true", (await _api.Get("pods/life/web")).ToJsonString());
        await _api.Expect(200, "POST services?force=true", (await _api.Get("services/life/web")).ToJsonString());
        Assert.Equal(2, (await _api.Get("pods/life/web::versions")).AsArray().Count);
        Assert.True(JsonNode.DeepEquals(created, await _api.Get($"pods/life/web::versions/{created["version"]}")));
        Assert.Equal("STABLE", (string?)(await _api.Get("pods/life/web::status"))["status"]);

        var deployment = await _api.Get($"deployments/{await _api.Begin("PATCH pods/life/web", "{'scaling':{'instances':1}}")}");
        Assert.Equal(("[]", """["/life/web"]"""), (deployment["affectedApps"]!.ToJsonString(), deployment["affectedPods"]!.ToJsonString()));
        Assert.Contains((await _api.Get("pods/::status")).AsArray(), pod => (string?)pod!["status"] == "DEGRADED");
        Assert.Equal("b", (string?)(await _api.Get("groups/life"))["pods"]![0]!["environment"]!["A"]);
        await _api.Expect(404, "DELETE pods/life/web::instances/none");
        await _api.Expect(422, "PATCH pods/life/web", "{'scaling':{'instances':1},'user':'x'}");

        await _api.Expect(202, "DELETE pods/life/web");
        Assert.Equal("Pod '/life/web' does not exist", (string?)(await _api.Expect(404, "GET pods/life/web"))["message"]);
    }

    [Fact]
    public async Task The_routes_of_apps_and_of_pods_leave_each_other_alone()
    {
        await _api.Expect(200, "PUT groups/mixed", $"{{'apps':[{{'id':'app','cmd':'x','instances':0}}],'pods':[{Pod("pod")}]}}");

        Assert.DoesNotContain("/mixed/pod", $"{await _api.Get("apps")}{await _api.Get("groups/mixed/apps")}", StringComparison.Ordinal);
        Assert.DoesNotContain("/mixed/app", $"{await _api.Get("pods")}", StringComparison.Ordinal);
        foreach (var request in (string[])
            ["GET apps/mixed/pod", "DELETE apps/mixed/pod", "POST apps/mixed/pod/restart", "GET apps/mixed/pod/versions",
                "DELETE pods/mixed/app"])
            await _api.Expect(404, request);
        await _api.Expect(404, "PATCH apps/mixed/pod", "{'instances':1}");
        await _api.Expect(409, "PUT apps/mixed/pod?force=true", "{'cmd':'x'}");
        await _api.Expect(409, "PUT pods/mixed/app?force=true", Pod("mixed/app"));
        await _api.Expect(422, "PUT apps/mixed/new", Pod("mixed/new"));

        await _api.Expect(200, "POST services?force=true", Pod("mixed/app"));
        Assert.Single((await _api.Get("pods/mixed/app::versions")).AsArray());
    }

    [Fact]
    public async Task A_right_to_a_pod_needs_that_right_to_the_user_of_each_container()
    {
        var (ada, bob) = (_api.As(GuardedCluster.Ada), _api.As(GuardedCluster.Bob));
        await bob.Expect(403, "POST pods", Pod("guarded", sidecarUser: "www"));
        await ada.Expect(201, "POST pods", Pod("guarded", sidecarUser: "www"));
        await bob.Expect(403, "PUT pods/guarded?force=true", Pod("guarded"));
        await bob.Expect(403, "DELETE pods/guarded");

        await ada.Expect(201, "POST pods", Pod("unseen", sidecarUser: "secret"));
        await bob.Expect(404, "GET pods/unseen::status");
        Assert.DoesNotContain("unseen", $"{await bob.Get("pods")}{await bob.Get("groups")}", StringComparison.Ordinal);
    }

    private static string Pod(string id, string fields = "'labels':{}", string sidecarUser = "nobody") =>
        $"{{'id':'{id}','scaling':{{'instances':0}},{fields},'containers':["
        + "{'name':'a','image':{'kind':'DOCKER','id':'a'},'resources':{'cpus':0.1,'mem':32}},"
        + $"{{'name':'b','user':'{sidecarUser}','lifecycle':{{'role':'sidecar'}},"
        + "'exec':{'command':{'shell':'x'}},'resources':{'cpus':0.1,'mem':32}}]}";
}
