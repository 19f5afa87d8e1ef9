using System.Net;
using System.Net.Sockets;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Exec;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Connection;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.HealthChecks;

/// <summary>
/// Runs checks inside the task's container and network. An HTTP check does what <c>curl -L -k</c> does for
/// Mesos 1.11: it follows redirects, accepts any certificate, and reads the whole answer.
/// </summary>
internal sealed class HealthCheckService(ExecLauncher launcher, TimeProvider time, ContainerRunsService? containers = null)
    : IHealthChecker
{
    private const int GoodFrom = 200;
    private const int GoodTo = 399;
    private const int RedirectFrom = 300;

    // The default of curl.
    private const int RedirectsMax = 50;

    /// <summary>From this exit code on, a command did not start or was killed.</summary>
    private const int AbnormalFrom = 126;

    /// <summary>How long the agent may take to learn that a container has ended.</summary>
    private static readonly TimeSpan EndNoticeTime = TimeSpan.FromSeconds(2);

    // Each check has its own client, because a shared one could hand it a connection into another task's network.
    private static HttpClient ClientOf(TaskNetwork network)
    {
        var handler = HttpClients.ForChecks();
        handler.ConnectCallback = async (to, cancel) => new NetworkStream(await network.Connect(to.DnsEndPoint, cancel), ownsSocket: true);
        var client = HttpClients.Create(handler, Timeout.InfiniteTimeSpan);

        // Some servers refuse a request without these headers, which curl sends.
        client.DefaultRequestHeaders.Add("User-Agent", "mesos-health-check");
        client.DefaultRequestHeaders.Add("Accept", "*/*");
        return client;
    }

    public IAsyncDisposable Start(HealthTarget target, Action<CheckFinding> report) => new Checking(this, target, report, time);

    /// <summary>Returns null if the container has ended or its engine is away. Both break a check, and must not fail the task.</summary>
    private async Task<CheckFinding?> ProbeWhileRunning(HealthTarget target, CancellationToken stop)
    {
        if (target.Container is not { } id) return await Probe(target, null, stop);
        if (await containers!.WhenRunning(id).WaitAsync(stop) is not { } container) return null;
        var finding = await Probe(target, container, stop);
        if (finding is { Problem: not null, Code: null or AbnormalFrom } && await launcher.IsUnreachable(container, stop)) return null;
        if (target.Check.Command is not null && finding is { IsTimeout: false, Code: null or >= AbnormalFrom })
            await Task.WhenAny(container.Ended, Task.Delay(EndNoticeTime, time, stop));
        return container.Ended.IsCompleted ? null : finding;
    }

    private async Task<CheckFinding> Probe(HealthTarget target, IContainer? container, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        using var both = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        try
        {
            if (container is not null && !await launcher.CanEnter(container, stop)) container = null;
            if (target.Limit is { } most) timeout.CancelAfter(most);
            return HealthCheckKind.TypeOf(target.Check) switch
            {
                HealthCheckType.Http or HealthCheckType.Tcp when target.Check.IsFromOutside =>
                    await AskFromOutside(target, container, both.Token),
                HealthCheckType.Http => await Ask(target.Check.Http!, await launcher.FindNetwork(container, both.Token), both.Token),
                HealthCheckType.Tcp => await Connect(target.Check.Tcp!, await launcher.FindNetwork(container, both.Token), both.Token),
                _ => await Execute(target, container, both.Token),
            };
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new CheckFinding($"no answer within {target.Limit?.TotalSeconds:0.###} seconds", IsTimeout: true);
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.SecureConnectionError)
        {
            return new CheckFinding($"the TLS handshake has failed, as with a server of plain HTTP: {e.GetBaseException().Message}");
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // Whatever it is, the check did not succeed, and the owner of the task is told why.
            return new CheckFinding(e.Message);
        }
    }

    private static async Task<CheckFinding> Ask(HttpCheck check, TaskNetwork network, CancellationToken cancel)
    {
        using var http = ClientOf(network);
        var url = new Uri($"{check.Scheme ?? "http"}://{Loopback(network, check.Protocol, check.Port)}{check.Path}");
        for (var redirects = 0; redirects <= RedirectsMax; redirects++)
        {
            using var answer = await http.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, cancel);
            var status = (uint)answer.StatusCode;
            if (status is >= RedirectFrom and <= GoodTo && !check.Statuses.Contains(status) && answer.Headers.Location is { } next)
            {
                url = new Uri(url, next);
                continue;
            }

            await answer.Content.CopyToAsync(Stream.Null, cancel);
            var isGood = check.Statuses.IsEmpty ? status is >= GoodFrom and <= GoodTo : check.Statuses.Contains(status);
            return new CheckFinding(isGood ? null : $"the answer was {status} {answer.ReasonPhrase}", (int)status);
        }

        return new CheckFinding($"more than {RedirectsMax} redirects");
    }

    private async Task<CheckFinding> AskFromOutside(HealthTarget target, IContainer? container, CancellationToken cancel)
    {
        var (host, check) = (await FirstResolving(target.Hosts, cancel), target.Check);
        var port = check.HostPort ?? (int)(check.Http?.Port ?? check.Tcp!.Port);
        var network = TaskNetwork.Host;
        if (check.HostPort is null && IPAddress.TryParse(host, out var address))
        {
            var own = await launcher.FindNetwork(container, cancel);
            network = await own.ToReach(address);
        }

        if (check.Http is not { } request)
        {
            using var socket = await network.Connect(new DnsEndPoint(host, port), cancel);
            return default;
        }

        using var http = ClientOf(network);
        var url = new Uri(new UriBuilder(request.Scheme ?? "http", host, port).Uri.AbsoluteUri + request.Path?.TrimStart('/'));
        using var answer = await http.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, cancel);
        var status = (int)answer.StatusCode;
        return new CheckFinding(status is >= GoodFrom and <= GoodTo ? null : $"the answer was {status} {answer.ReasonPhrase}", status);
    }

    // A name that only other machines can resolve must not fail the task.
    private static async Task<string> FirstResolving(IReadOnlyList<string> hosts, CancellationToken cancel)
    {
        try
        {
            return (await Dns.GetHostAddressesAsync(hosts[0], cancel)).Length > 0 ? hosts[0] : hosts[^1];
        }
        catch (SocketException)
        {
            return hosts[^1];
        }
    }

    private static async Task<CheckFinding> Connect(TcpCheck check, TaskNetwork network, CancellationToken cancel)
    {
        using var socket = await network.Connect(Loopback(network, check.Protocol, check.Port), cancel);
        return default;
    }

    private static IPEndPoint Loopback(TaskNetwork network, NetworkProtocol? protocol, uint port) =>
        new(protocol is NetworkProtocol.Version6 ? IPAddress.IPv6Loopback : IPAddress.Loopback, network.Translate((int)port));

    private async Task<CheckFinding> Execute(HealthTarget target, IContainer? container, CancellationToken cancel)
    {
        await using var process = await launcher.Start(container, new ExecSpec
        {
            Command = target.Check.Command!,
            Sandbox = target.Directory,
            Place = target.Place,
            Environment = target.Environment,
            ContainerInfo = target.ContainerInfo,
            User = target.User,
        });
        process.CloseInput();
        const int TailBytes = 512;
        byte[] tail = [];
        var exit = await process.CopyOutput(Keep, cancel);
        return exit.ExitCode == 0 ? new(null, 0)
            : new(
                exit.Message + launcher.LackOf(container), exit.ExitCode,
                Output: tail is [] ? null : System.Text.Encoding.UTF8.GetString(tail).Trim());

        Task Keep(Operators.ProcessDataType stream, ReadOnlyMemory<byte> bytes)
        {
            tail = [.. tail.Concat(bytes[Math.Max(0, bytes.Length - TailBytes)..].ToArray()).TakeLast(TailBytes)];
            return CheckOutput.Append(target, stream, bytes);
        }
    }

    private sealed class Checking : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly Task _checks;
        private int _isDisposed;

        public Checking(HealthCheckService service, HealthTarget target, Action<CheckFinding> report, TimeProvider time) =>
            _checks = Task.Run(() => Check(service, target, report, time));

        public async ValueTask DisposeAsync()
        {
            if (Interlocked.Exchange(ref _isDisposed, 1) == 0)
            {
                await _stop.CancelAsync();
                await _checks;
                _stop.Dispose();
            }
        }

        private async Task Check(HealthCheckService service, HealthTarget target, Action<CheckFinding> report, TimeProvider time)
        {
            try
            {
                var pause = target.FirstAt - time.GetUtcNow();
                await Task.Delay(pause > TimeSpan.Zero ? pause : TimeSpan.Zero, time, _stop.Token);
                while (true)
                {
                    var finding = await service.ProbeWhileRunning(target, _stop.Token);
                    _stop.Token.ThrowIfCancellationRequested();
                    if (finding is { } found) report(found);
                    await Task.Delay(target.Interval, time, _stop.Token);
                }
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return;
            }
        }
    }
}
