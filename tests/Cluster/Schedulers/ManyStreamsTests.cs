using System.Net;
using System.Net.Http.Headers;
using System.Text;
using MesosOrleans.Tests.Cluster.Operators;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Schedulers;

/// <summary>One silo with very many schedulers that speak HTTP.</summary>
public sealed class ManyStreamsTests
{
    private const int Streams = 1_000;
    private const int AtOnce = 20;
    private const string Subscription = """{"type":"SUBSCRIBE","subscribe":{"framework_info":{"user":"root","name":"one of many"}}}""";

    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromMinutes(3) };

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_thousand_schedulers_at_one_silo_all_hear_that_a_slave_is_gone()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = await TestCluster.Start(1, $"--credentials={GuardedCluster.Write(folder.Path)}");
        var slave = (string)(await cluster.Slaves())[0]!["id"]!;
        using var atOnce = new SemaphoreSlim(AtOnce);
        var streams = await Task.WhenAll(Enumerable.Range(0, Streams).Select(_ => Subscribe(cluster, atOnce)));

        var (gone, text) = await OperatorApi.Post(cluster.Master, OperatorApi.Call("MARK_AGENT_GONE", OperatorApi.Id("agent_id", slave)), GuardedCluster.Ada);

        Assert.Equal((HttpStatusCode.OK, ""), (gone, text));
        await Task.WhenAll(streams.Select(stream => Hears(stream, "\"FAILURE\"")));
        foreach (var stream in streams)
        {
            await stream.DisposeAsync();
        }
    }

    private static async Task<Stream> Subscribe(TestCluster cluster, SemaphoreSlim atOnce)
    {
        await atOnce.WaitAsync();
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{cluster.Master}/api/v1/scheduler") { Content = Json(Subscription) };
            var answer = await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            var stream = await answer.EnsureSuccessStatusCode().Content.ReadAsStreamAsync();
            await Hears(stream, "\"SUBSCRIBED\"");
            return stream;
        }
        finally
        {
            atOnce.Release();
        }
    }

    /// <summary>Reads the stream until a word has come.</summary>
    private static async Task Hears(Stream stream, string word)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var (heard, chunk) = ("", new byte[4096]);
        while (!heard.Contains(word, StringComparison.Ordinal))
        {
            var read = await stream.ReadAsync(chunk, patience.Token);
            Assert.True(read > 0, $"the stream ended before {word}: {heard}");
            heard += Encoding.UTF8.GetString(chunk, 0, read);
        }
    }

    private static StringContent Json(string text) => new(text, new MediaTypeHeaderValue("application/json"));
}
