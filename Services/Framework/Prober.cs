using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net.Sockets;
using System.Text;
using MesosOrleans.Connection;

namespace MesosOrleans.Services;

/// <summary>A check over the network. Without statuses, an HTTP check passes with 200 to 399.</summary>
internal sealed record Probe(
    string TaskId, int Check, ProbeProtocol Protocol, string Host, int Port, string Path, double TimeoutSeconds,
    ImmutableArray<int> Statuses, string Principal)
{
    public bool KeepsResponse { get; init; }

    /// <summary>The prober sets this if <see cref="KeepsResponse"/> asks for it.</summary>
    public ReadinessResponse? Response { get; set; }
}

internal sealed class Prober(TimeProvider time)
{
    private const double TimeoutMaxSeconds = 3600;

    /// <summary>A kept response goes into its copy's record.</summary>
    private const int MaxBodyBytes = 512, MaxTypeLength = 100;

    /// <summary>Checks that hang must use up neither the silo's sockets nor another team's turn.</summary>
    private const int SlotsPerPrincipal = 256;

    /// <summary>A check that finds no slot goes back to the scheduler, which drops it if its copy has ended.</summary>
    private static readonly TimeSpan SlotTimeout = TimeSpan.FromMinutes(1);

    private static readonly HttpMessageInvoker Http = new(HttpClients.ForChecks());

    private readonly ConcurrentDictionary<string, SemaphoreSlim> _slots = new();
    private int _open;

    /// <summary>The checks that run or wait for a slot.</summary>
    public int Open => _open;

    /// <summary>The problem is null if the check has passed.</summary>
    public async Task<(bool HasRun, string? Problem)> TryRun(Probe probe)
    {
        var slots = _slots.GetOrAdd(probe.Principal, _ => new(SlotsPerPrincipal));
        Interlocked.Increment(ref _open);
        var hasSlot = await slots.WaitAsync(SlotTimeout);
        var problem = hasSlot ? await Run(probe) : null;
        if (hasSlot) slots.Release();
        Interlocked.Decrement(ref _open);
        return (hasSlot, problem);
    }

    private async Task<string?> Run(Probe probe)
    {
        using var limit = new CancellationTokenSource(Seconds.Of(Math.Min(probe.TimeoutSeconds, TimeoutMaxSeconds)), time);
        try
        {
            if (probe.Protocol == ProbeProtocol.Tcp)
            {
                using var client = new TcpClient();
                await client.ConnectAsync(probe.Host, probe.Port, limit.Token);
                return null;
            }

            var origin = new UriBuilder(probe.Protocol == ProbeProtocol.Https ? "https" : "http", probe.Host, probe.Port).Uri;
            using var request = new HttpRequestMessage(HttpMethod.Get, origin.AbsoluteUri + probe.Path[1..]);
            using var response = await Http.SendAsync(request, limit.Token);
            var status = (int)response.StatusCode;
            if (probe.KeepsResponse)
            {
                var body = new byte[MaxBodyBytes];
                await using var stream = await response.Content.ReadAsStreamAsync(limit.Token);
                var length = await stream.ReadAtLeastAsync(body, body.Length, throwOnEndOfStream: false, limit.Token);
                var type = string.Concat($"{response.Content.Headers.ContentType}".Take(MaxTypeLength));
                probe.Response = new(status, type, Encoding.UTF8.GetString(body, 0, length));
            }

            if (probe.Statuses.IsEmpty) return status is >= 200 and < 400 ? null : $"HTTP status {status}";

            return probe.Statuses.Contains(status) ? null
                : $"HTTP status {status}, but httpStatusCodesForReady has {string.Join(", ", probe.Statuses)}";
        }
        catch (Exception e)
        {
            // The message of a malformed answer quotes it, and the port need not be the task's.
            return limit.IsCancellationRequested ? "no answer in time"
                : (e as SocketException ?? e.InnerException as SocketException)?.Message ?? "no valid answer";
        }
    }
}
