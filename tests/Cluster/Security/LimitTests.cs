using System.Net;
using System.Net.Sockets;
using System.Text;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Cluster.Operators;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>A silo of which one client may have little at once: who wants more is told so, and others do not notice.</summary>
public sealed class LimitTests : IAsyncLifetime
{
    private const int Most = 6;

    // Of this machine too, but not those from where others ask.
    private static readonly IPAddress Crowd = IPAddress.Parse("127.0.0.2");

    private readonly TemporaryFolder _folder = new();
    private readonly List<Socket> _sockets = [];
    private TestCluster _cluster = null!;

    [Fact]
    public async Task A_crowd_of_connections_from_one_address_keeps_nobody_else_out()
    {
        var refused = await OneTooMany(IPEndPoint.Parse(_cluster.Master));

        Assert.StartsWith("HTTP/1.1 429 ", refused, StringComparison.Ordinal);
        Assert.Contains("127.0.0.2 has 6 connections already, as many as --max_open_per_client allows", refused, StringComparison.Ordinal);

        Assert.Equal("", await OneTooMany(IPEndPoint.Parse((string)(await _cluster.Get("/master/gateways"))["gateways"]![0]!)));
        await using var connection = await MasterConnection.Connect(_cluster.Master, new MasterConnectionOptions { Credential = GuardedCluster.Ada });
    }

    [Fact]
    public async Task A_principal_has_so_many_requests_under_way_and_another_one_its_own()
    {
        // Their bodies never come.
        string Request(Credential who) =>
            $"POST /master/observe HTTP/1.1\r\nHost: {_cluster.Master}\r\nAuthorization: {BasicHeader.Write(who)}\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: 5\r\n\r\n";
        var addresses = Enumerable.Range(10, Most).Select(last => IPAddress.Parse($"127.0.0.{last}"));
        // Whether they are all under way is only to be seen by who is refused; and who sends nothing for seconds is dropped, so they begin anew each time.
        var answer = "";
        await Eventually.Holds("one more is refused", async () =>
        {
            foreach (var address in addresses)
            {
                await (await Connect(IPEndPoint.Parse(_cluster.Master), address)).SendAsync(Encoding.ASCII.GetBytes(Request(GuardedCluster.Ada)));
            }

            var more = await Connect(IPEndPoint.Parse(_cluster.Master), IPAddress.Parse("127.0.0.9"));
            await more.SendAsync(Encoding.ASCII.GetBytes(Request(GuardedCluster.Ada) + "a=b&c"));
            answer = await Answer(more, "\n");
            more.Dispose();
            return answer.StartsWith("HTTP/1.1 429 ", StringComparison.Ordinal);
        });
        var other = await Connect(IPEndPoint.Parse(_cluster.Master), IPAddress.Parse("127.0.0.8"));
        await other.SendAsync(Encoding.ASCII.GetBytes(Request(GuardedCluster.Bob) + "a=b&c"));

        Assert.DoesNotContain(" 429 ", await Answer(other, "\n"), StringComparison.Ordinal);
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_principal_has_so_many_frameworks_whether_or_not_they_speak_HTTP()
    {
        await using var connection = await MasterConnection.Connect(_cluster.Master, new MasterConnectionOptions { Credential = GuardedCluster.Ada });
        var frameworks = new List<MesosScheduler>();
        for (var i = 1; i < Most; i++)
        {
            frameworks.Add(await MesosScheduler.Subscribe(connection, new FrameworkInfo { Name = $"{i}" }));
        }

        using var http = new HttpClient();
        using var last = await Subscribe(http);
        var refusal = await Assert.ThrowsAsync<NotAuthorizedException>(() => MesosScheduler.Subscribe(connection, new FrameworkInfo { Name = "one more" }));
        using var refused = await Subscribe(http);

        Assert.Contains("principal ada has 6 frameworks", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("""{"type":"ERROR","error":{"message":"principal ada has 6 frameworks""", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        // Those that there are count also with a registrar that is new.
        await _cluster.Silo.DisposeAsync();
        await _cluster.StartSilo();
        await using var anew = await MasterConnection.Connect(_cluster.Master, new MasterConnectionOptions { Credential = GuardedCluster.Ada });
        await Assert.ThrowsAsync<NotAuthorizedException>(() => anew.Client.Registrar().AddFramework());
    }

    public async ValueTask InitializeAsync() => _cluster = await TestCluster.Start(
        0, "--authenticate", "--authenticate_http", $"--credentials={GuardedCluster.Write(_folder.Path)}", $"--max_open_per_client={Most}");

    public async ValueTask DisposeAsync()
    {
        _sockets.ForEach(socket => socket.Dispose());
        await _cluster.DisposeAsync();
        _folder.Dispose();
    }

    /// <summary>Ada's, by the scheduler API.</summary>
    private async Task<HttpResponseMessage> Subscribe(HttpClient http)
    {
        using var request = OperatorApi.Request(
            _cluster.Master, "POST", OperatorApi.Json, """{"type":"SUBSCRIBE","subscribe":{"framework_info":{"user":"root","name":"http"}}}""", "/api/v1/scheduler");
        request.Headers.Add("Authorization", BasicHeader.Write(GuardedCluster.Ada));
        return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    /// <summary>What one of them is answered: which one is not said, since they are taken side by side.</summary>
    private async Task<string> OneTooMany(IPEndPoint to)
    {
        var answers = new List<Task<string>>();
        for (var i = 0; i <= Most; i++)
        {
            try
            {
                answers.Add(Answer(await Connect(to)));
            }
            catch (SocketException e) when (i == Most && e.SocketErrorCode is SocketError.Shutdown or SocketError.ConnectionReset)
            {
                // It was closed without a word before this side had seen that it stood.
                return "";
            }
        }

        return await await Task.WhenAny(answers);
    }

    private async Task<Socket> Connect(IPEndPoint to, IPAddress? from = null)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        _sockets.Add(socket);
        socket.Bind(new IPEndPoint(from ?? Crowd, 0));
        await socket.ConnectAsync(to);
        return socket;
    }

    /// <summary>All that comes until the other side closes, or until a text has come.</summary>
    private static async Task<string> Answer(Socket socket, string? until = null)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var answer = new StringBuilder();
        var buffer = new byte[4096];
        while (await socket.ReceiveAsync(buffer, limit.Token) is var count && count > 0 && (until is null || !answer.ToString().Contains(until, StringComparison.Ordinal)))
        {
            answer.Append(Encoding.ASCII.GetString(buffer, 0, count));
            if (until is not null && answer.ToString().Contains(until, StringComparison.Ordinal))
            {
                break;
            }
        }

        return answer.ToString();
    }
}
