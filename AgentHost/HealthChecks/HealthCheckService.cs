using System.Net;
using System.Net.Sockets;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.HealthChecks;

/// <summary>
/// Carries the checks out, over loopback, where tasks of this machine listen. An HTTP check does what <c>curl -L -k</c> does for
/// Mesos 1.11: it follows redirects, accepts any certificate, and reads the whole answer.
/// </summary>
internal sealed class HealthCheckService(TaskLauncherClient launcher, TimeProvider time) : IHealthChecker, IDisposable
{
    private const int GoodFrom = 200;
    private const int GoodTo = 399;
    private const int RedirectFrom = 300;

    // The default of curl.
    private const int RedirectsMax = 50;
    private const string Nowhere = "/dev/null";

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        // The handler would not follow a redirect from HTTPS to HTTP, or stop at a status that the check names.
        AllowAutoRedirect = false,
        UseProxy = false,
        UseCookies = false,
        // Each check asks the task anew, not a connection that was good before.
        PooledConnectionLifetime = TimeSpan.Zero,
#pragma warning disable CA5359 // The task's own certificate on this machine's own loopback: nothing is told to it, nothing of it is believed.
        SslOptions = { RemoteCertificateValidationCallback = (_, _, _, _) => true },
#pragma warning restore CA5359
    })
    {
        Timeout = Timeout.InfiniteTimeSpan,
        // Some servers refuse a request without these headers, which curl sends.
        DefaultRequestHeaders = { { "User-Agent", "mesos-health-check" }, { "Accept", "*/*" } },
    };

    public IAsyncDisposable Start(HealthTarget target, Action<CheckFinding> report) => new Checking(this, target, report, time);

    public void Dispose() => _http.Dispose();

    private async Task<CheckFinding> Probe(HealthTarget target, CancellationToken stop)
    {
        using var timeout = target.Limit is { } most ? new CancellationTokenSource(most, time) : new CancellationTokenSource();
        using var both = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        try
        {
            return HealthCheckKind.TypeOf(target.Check) switch
            {
                HealthCheckType.Http => await Ask(target.Check.Http!, both.Token),
                HealthCheckType.Tcp => await Connect(target.Check.Tcp!, both.Token),
                _ => await Execute(target, both.Token),
            };
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new CheckFinding($"no answer within {target.Limit?.TotalSeconds:0.###} seconds", IsTimeout: true);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // Whatever it is, the check did not succeed, and the owner of the task is told why.
            return new CheckFinding(e.Message);
        }
    }

    private async Task<CheckFinding> Ask(HttpCheck check, CancellationToken cancel)
    {
        var url = new Uri($"{check.Scheme ?? "http"}://{Loopback(check.Protocol, check.Port)}{check.Path}");
        for (var redirects = 0; redirects <= RedirectsMax; redirects++)
        {
            using var answer = await _http.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, cancel);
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

    private static async Task<CheckFinding> Connect(TcpCheck check, CancellationToken cancel)
    {
        var address = Loopback(check.Protocol, check.Port);
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(address, cancel);
        return default;
    }

    private static IPEndPoint Loopback(NetworkProtocol? protocol, uint port) =>
        new(protocol is NetworkProtocol.Version6 ? IPAddress.IPv6Loopback : IPAddress.Loopback, (int)port);

    private async Task<CheckFinding> Execute(HealthTarget target, CancellationToken cancel)
    {
        var command = target.Check.Command!;
        var environment = new Dictionary<string, string>(target.Environment, StringComparer.Ordinal);
        foreach (var variable in command.Environment)
        {
            environment[variable.Name] = variable.Reveal();
        }

        var words = ProgramName.ExecWords(command, ContainerizerHosting.LibexecDirectory)
            ?? (command.Shell ? ["/bin/sh", "-c", command.Value] : [command.Value, .. command.Arguments.Skip(1)]);
        var account = target.User is { } user
            ? UserAccountClient.Find(user) ?? throw new IOException($"the user '{user}' does not exist any more")
            : null;
        string[] become = account is null ? [] : As(account);
        // The sandbox is the task's, who may have put links in the place of its output: so the user himself opens it, not the agent, and the directory too.
        var exit = await new ProgramClient(launcher, LoginVariables.Add(environment, account)).End(
            [.. become, "/bin/sh", "-c", $"cd \"$0\" && exec \"$@\" >>{SandboxPath.OutputName} 2>>{SandboxPath.ErrorsName}", target.Place, .. words],
            target.Directory, Nowhere, Nowhere, cancel);
        return new CheckFinding(exit.ExitCode == 0 ? null : exit.Message, exit.ExitCode);
    }

    private static string[] As(UserAccount account) => ["setpriv", $"--reuid={account.UserId}", $"--regid={account.GroupId}", "--init-groups", "--"];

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
                    var finding = await service.Probe(target, _stop.Token);
                    _stop.Token.ThrowIfCancellationRequested();
                    report(finding);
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
