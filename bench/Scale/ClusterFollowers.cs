using System.Net.Http.Json;
using MesosOrleans.Hosting;

namespace MesosOrleans.Bench.Scale;

/// <summary>Follows a cluster as its users do: with an event stream, whose feed the web UI shares, and an agent that serves DNS.</summary>
internal sealed class ClusterFollowers : IAsyncDisposable
{
    /// <summary>The followers' first readings ask every agent, and are not measured.</summary>
    private static readonly TimeSpan FirstReadings = TimeSpan.FromSeconds(15);

    private readonly HttpClient _http;
    private readonly BenchProgram _dns;

    private ClusterFollowers(HttpClient http, BenchProgram dns)
    {
        _http = http;
        _dns = dns;
    }

    public static async Task<ClusterFollowers> Start(BenchSilos silos, BenchSecurity security, CancellationToken cancel)
    {
        var dns = await BenchProgram.Agent(silos.Masters, [$"--dns=127.0.0.1:{FreePort()}", .. security.AgentFlags]);
        var followers = new ClusterFollowers(security.NewClient(Timeout.InfiniteTimeSpan), dns);
        try
        {
            await followers.Subscribe(silos.First, cancel);
            await Task.Delay(FirstReadings, cancel);
            return followers;
        }
        catch
        {
            await followers.DisposeAsync();
            throw;
        }
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return _dns.DisposeAsync();
    }

    private static int FreePort()
    {
        using var reservation = new PortReservation(System.Net.IPAddress.Loopback, ("dns", 0));
        return reservation.Ports[0];
    }

    private async Task Subscribe(BenchProgram silo, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(silo.Address, "/api/v1"));
        request.Content = JsonContent.Create(new { type = "SUBSCRIBE" });
        request.Headers.Accept.ParseAdd("application/json");
        var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel);
        _ = answer.EnsureSuccessStatusCode().Content.CopyToAsync(Stream.Null, cancel);
    }
}
