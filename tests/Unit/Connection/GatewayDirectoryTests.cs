using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using MesosOrleans.Connection;
using Xunit;

namespace MesosOrleans.Tests.Unit.Connection;

/// <summary>Which silo a client believes.</summary>
public sealed class GatewayDirectoryTests
{
    [Fact]
    public async Task Who_is_content_with_a_silo_that_missed_the_news_moves_on_by_himself()
    {
        using var stale = new Silo(1, "10.0.0.1:30000");
        using var newer = new Silo(2, "10.0.0.2:30000");
        using var directory = new GatewayDirectory([stale.Address, newer.Address]);
        // The second is asked too if the first is slow, as on a busy machine.
        stale.Open();
        await directory.Fetch(TestContext.Current.CancellationToken);
        Assert.Equal("10.0.0.1", Assert.Single(await directory.GetGateways()).Host);

        newer.Open();
        var moved = new TaskCompletionSource();
        directory.Watch(() => moved.TrySetResult());
        await moved.Task.WaitAsync(TestContext.Current.CancellationToken);

        Assert.Equal("10.0.0.2", Assert.Single(await directory.GetGateways()).Host);
    }

    [Fact]
    public async Task A_doubt_finds_newer_news_and_costs_the_watched_silo_no_second_connection()
    {
        using var stale = new Silo(1, "10.0.0.1:30000") { HoldsPolls = true };
        using var newer = new Silo(2, "10.0.0.2:30000") { HoldsPolls = true };
        using var directory = new GatewayDirectory([stale.Address, newer.Address]);
        stale.Open();
        await directory.Fetch(TestContext.Current.CancellationToken);
        var moved = new TaskCompletionSource();
        directory.Watch(() => moved.TrySetResult());
        await stale.Polled.Task.WaitAsync(TestContext.Current.CancellationToken);

        newer.Open();
        directory.Doubt();
        await moved.Task.WaitAsync(TestContext.Current.CancellationToken);

        Assert.Equal("10.0.0.2", Assert.Single(await directory.GetGateways()).Host);
        Assert.Single(stale.Connections);
    }

    [Fact]
    public async Task A_silo_that_had_left_is_found_when_it_is_the_only_one_to_come_back()
    {
        using var returned = new Silo(1, "10.0.0.2:30000");
        using var foreign = new Silo(9, "10.0.0.3:30000") { Cluster = "another" };
        using var last = new Silo(5, "10.0.0.1:30000") { Masters = [foreign.Address.Authority, returned.Address.Authority] };
        using var directory = new GatewayDirectory([last.Address]);
        last.Open();
        await directory.Fetch(TestContext.Current.CancellationToken);
        last.Masters = [];
        await directory.Fetch(TestContext.Current.CancellationToken);

        last.Dispose();
        foreign.Open();
        returned.Open();
        var moved = new TaskCompletionSource<IList<Uri>>();
        directory.Watch(() => moved.TrySetResult(directory.GetGateways().Result));

        Assert.Equal("10.0.0.2", Assert.Single(await moved.Task.WaitAsync(TestContext.Current.CancellationToken)).Host);
    }

    /// <summary>Answers at once, as one with news does.</summary>
    private sealed class Silo : IDisposable
    {
        private readonly HttpListener _listener = new();
        private readonly GatewayDocument _document;

        public Silo(long membersVersion, string gateway)
        {
            _document = new GatewayDocument("", "service", [gateway], [], $"{membersVersion}", membersVersion);
            using (var probe = new TcpListener(IPAddress.Loopback, 0))
            {
                probe.Start();
                Address = new Uri($"http://127.0.0.1:{((IPEndPoint)probe.LocalEndpoint).Port}/");
            }

            _listener.Prefixes.Add(Address.ToString());
            _listener.Start();
        }

        public Uri Address { get; }

        public string Cluster { get; init; } = "cluster";

        public string[] Masters { get; set; } = [];

        /// <summary>A request that waits for news gets no answer.</summary>
        public bool HoldsPolls { get; init; }

        public TaskCompletionSource Polled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public HashSet<int> Connections { get; } = [];

        /// <summary>Until then who asks waits.</summary>
        public void Open() => _ = Serve();

        public void Dispose() => _listener.Close();

        private async Task Serve()
        {
            while (_listener.IsListening)
            {
                try
                {
                    var asked = await _listener.GetContextAsync();
                    Connections.Add(asked.Request.RemoteEndPoint.Port);
                    if (HoldsPolls && asked.Request.QueryString["wait"] is not null)
                    {
                        Polled.TrySetResult();
                        continue;
                    }

                    asked.Response.ContentType = "application/json";
                    var document = _document with { ClusterId = Cluster, Masters = Masters };
                    var bytes = JsonSerializer.SerializeToUtf8Bytes(document, GatewayJson.Default.GatewayDocument);
                    asked.Response.Close(bytes, willBlock: false);
                }
                catch (Exception e) when (e is HttpListenerException or ObjectDisposedException or IOException)
                {
                    // Who asked has given up, or this ends.
                }
            }
        }
    }
}
