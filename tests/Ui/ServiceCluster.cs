using System.Text.Json.Nodes;
using MesosOrleans.Authentication;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Ui;

/// <summary>A cluster whose offers no test framework keeps, and its <c>/v2</c> API.</summary>
public sealed class ServiceCluster : IAsyncLifetime
{
    public TestCluster Cluster { get; private set; } = null!;

    public static async Task Post(TestCluster cluster, string path, string json)
    {
        using var http = new HttpClient();
        if (cluster.Reader is { } credential)
        {
            http.DefaultRequestHeaders.Add("Authorization", BasicHeader.Write(credential));
        }

        using var content = new StringContent(json, null, "application/json");
        using var answer = await http.PostAsync(new Uri($"http://{cluster.Master}{path}"), content);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    /// <summary>Creates or updates a small service, whose other fields are given as JSON.</summary>
    public Task Put(string id, string fields = "{}")
    {
        var app = JsonNode.Parse(fields)!;
        (app["id"], app["cpus"]) = (id, 0.1);
        app["mem"] ??= 32;
        app["cmd"] ??= "exec sleep 1000";
        app["portDefinitions"] ??= new JsonArray();
        app["rollout"] ??= new JsonObject { ["minHealthySeconds"] = 0 };
        return Post(Cluster, "/v2/services", app.ToJsonString());
    }

    public async Task<JsonNode> App(string id) => (await Cluster.Get($"/v2/apps{id}"))["app"]!;

    public async ValueTask InitializeAsync()
    {
        Cluster = await TestCluster.Start(0, "--allocation_interval=200ms");
        await Cluster.StartAgent("--resources=cpus:8;mem:8192");
    }

    public async ValueTask DisposeAsync()
    {
        await using var cluster = Cluster;
        // The tasks of services are checkpointed, so they outlive an agent that is not retired.
        if (cluster?.Agents is [var agent])
        {
            agent.Signal("USR1");
            await agent.Exit();
        }
    }
}
