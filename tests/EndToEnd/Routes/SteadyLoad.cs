using System.Collections.Concurrent;
using MesosOrleans.Tests.Support;

namespace MesosOrleans.Tests.EndToEnd.Routes;

/// <summary>Sends requests from two connections until it is disposed, and keeps the failures.</summary>
internal sealed class SteadyLoad : IAsyncDisposable
{
    public const int Clients = 2;

    private readonly ConcurrentQueue<string> _failures = [];
    private readonly Task _running;
    private volatile bool _stops;
    private int _done;

    public SteadyLoad(string url) => _running = Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => Run(url)));

    /// <summary>Waits for further requests, and takes the failures so far.</summary>
    public async Task<string[]> Failures()
    {
        var goal = _done + 30;
        await Eventually.Holds("the load goes on", () => _done >= goal);
        var failures = _failures.ToArray();
        _failures.Clear();
        return failures;
    }

    public async ValueTask DisposeAsync()
    {
        _stops = true;
        await _running;
    }

    private async Task Run(string url)
    {
        using var http = new HttpClient();
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!_stops && await pace.WaitForNextTickAsync())
        {
            // With a body, HttpClient repeats nothing.
            using var request = new HttpRequestMessage(HttpMethod.Get, url) { Content = new ByteArrayContent([]) };
            try
            {
                (await http.SendAsync(request)).EnsureSuccessStatusCode().Dispose();
            }
            catch (HttpRequestException e)
            {
                _failures.Enqueue(e.Message);
            }

            Interlocked.Increment(ref _done);
        }
    }
}
