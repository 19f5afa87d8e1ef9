using System.Net;
using MesosOrleans.Http;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Unit.Migration;

public sealed class MesosSandboxTests
{
    [Theory, InlineData(".json"), InlineData("")]
    public async Task A_file_is_found_in_the_directory_of_the_newest_run(string suffix)
    {
        using var http = new HttpClient(new MesosAgent(suffix));
        var client = new AgentHttpClient(http, "http", "missing");
        Task<HttpResponseMessage> Ask(string executor) => client.Ask("127.0.0.1:1",
            $"files/download.json?path={Uri.EscapeDataString(SandboxName.LatestRun(new("s"), new("f"), executor) + "/out")}",
            null, default);

        using var answer = await Ask("a:b");

        Assert.Equal("hello", await answer.Content.ReadAsStringAsync());
        await Assert.ThrowsAsync<FileNotFoundException>(() => Ask("other"));
    }

    private sealed class MesosAgent(string suffix) : HttpMessageHandler
    {
        private readonly Dictionary<string, string> _pages = new()
        {
            [$"/files/download{suffix}?path=%2Fnew%2Fout"] = "hello",
            [$"/slave(1)/state{suffix}"] = """
                {"completed_frameworks": [], "frameworks": [{"id": "f", "executors": [{"id": "a:b", "directory": "/new"}],
                 "completed_executors": [{"id": "a:b", "directory": "/old"}]}]}
                """,
        };

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult<HttpResponseMessage>(_pages.TryGetValue(request.RequestUri!.PathAndQuery, out var page)
                ? new() { Content = new StringContent(page) }
                : new(HttpStatusCode.NotFound));
    }
}
