using System.Net;
using System.Net.Http.Headers;
using System.Text;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Schedulers;

/// <summary>What schedulers hear while the registrar cannot read its log.</summary>
public sealed class RecoveringMastersTests
{
    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromMinutes(3) };

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_scheduler_that_comes_while_the_masters_recover_is_told_so_and_served_afterwards()
    {
        await using var cluster = await TestSilos.Start(new TestSilosPlan(2, 0, 1, null, "--registry_fetch_timeout=1secs"));
        var leader = await cluster.LeaderSeenBy(0);
        await cluster.Replicas[0].Kill();
        await cluster.Silos[leader].Kill9();
        var other = cluster.AddressOf(1 - leader);

        await Eventually.Holds("it is refused", async () => await Subscribe(other) is (HttpStatusCode.ServiceUnavailable, var text)
            && text.StartsWith("Master has not finished recovery", StringComparison.Ordinal));
        await cluster.Replicas[0].Restart();
        await Eventually.Holds("it is served", async () => (await Subscribe(other)).Status is HttpStatusCode.OK);
    }

    private static async Task<(HttpStatusCode Status, string Text)> Subscribe(string silo)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{silo}/api/v1/scheduler")
        {
            Content = new StringContent(
                """{"type":"SUBSCRIBE","subscribe":{"framework_info":{"user":"root","name":"early"}}}""", Encoding.UTF8, new MediaTypeHeaderValue("application/json")),
        };
        using var answer = await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return (answer.StatusCode, answer.StatusCode is HttpStatusCode.OK ? "" : await answer.Content.ReadAsStringAsync());
    }
}
