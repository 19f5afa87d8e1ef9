using System.Globalization;
using System.Net;
using System.Net.Sockets;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Exec;
using MesosOrleans.Http;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using MesosOrleans.Web;
using Microsoft.AspNetCore.Http.Features;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace MesosOrleans.AgentHost.Exec;

/// <summary>Joins a caller who may exec in a task to one of its ports.</summary>
internal sealed partial class PortForwardEndpoint(
    ExecAuthorizer authorizer, ExecLauncher launcher, ExecutorService executors, ContainerRunsService containers, AgentIdentity identity,
    IHostApplicationLifetime lifetime, TimeProvider time, ILogger<PortForwardEndpoint> log)
{
    private const string Usage = "container_id=ID and task_id=ID are required. port=PORT names the port, or local=PORT suggests one.";

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    public void Map(IEndpointRouteBuilder app) => app.Map(PortTunnel.Route, Serve).WithAccess(HttpAccess.Read)
        .WithHelp(PortTunnel.Route, "Upgrades to a connection with a task's port. Without an upgrade, it answers that port.", Usage);

    private static int? NumberOf(string? text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static Target? Find(AgentMachine machine, string container, string taskId)
    {
        if (machine.Table.Find(new ContainerId(container)) is not { } executor) return null;
        if (executor.Launched.GetValueOrDefault(new TaskId(taskId))?.Info is not { } task) return null;

        var about = ExecAuthorizer.About(executor);
        if (task.Isolation == GroupIsolation.Container)
        {
            about = about with { User = Authentication.WorkOwner.Of(executor.Framework.Info, task.Command!.User, null).User };
        }

        // The containers of a pod share their ports.
        var discovered = (task.Discovery?.Ports ?? []).Concat(executor.Info.Discovery?.Ports ?? []).Where(port => port.Protocol != "udp");
        var held = executor.Resources.RangesOf("ports")?.Span.ToArray() ?? [];
        int[] declared = [.. discovered.Select(port => (int)port.Number).Concat(held.Select(range => (int)range.Begin))];
        return new(about, declared, held);
    }

    private async Task Serve(HttpContext http)
    {
        var query = http.Request.Query;
        var named = NumberOf(query["port"]);
        var local = NumberOf(query["local"]);
        if (query["container_id"] is not [{ } container] || query["task_id"] is not [{ } task] || (named ?? local) is null)
        {
            await ApiCall.Refuse(http, Status400BadRequest, Usage);
            return;
        }

        var target = executors.Read(machine => Find(machine, container, task));
        if (target is null || containers.Find(new ContainerId(container)) is not { } running)
        {
            await ApiCall.Refuse(http, Status410Gone, "The task is not running");
            return;
        }

        var id = new NestedContainerId(container);
        var action = ExecActions.Launch | ExecActions.AttachInput;
        if (await authorizer.Authorize(http, action, id, target.About) is not var (caller, rights)) return;

        var network = await launcher.FindNetwork(running, http.RequestAborted);
        var declared = target.Declared.Select(network.Translate).Distinct().ToList();
        var ports = new ForwardedPorts(declared, target.Holds, HasOwnNetwork: network.Namespace is not null);
        var port = named is { } number ? network.Translate(number) : ports.Choose(local!.Value);
        if (ports.Validate(port) is { } refusal)
        {
            await ApiCall.Refuse(http, Status400BadRequest, refusal);
            return;
        }

        if (http.Features.Get<IHttpUpgradeFeature>() is not { IsUpgradableRequest: true } upgrade)
        {
            await http.Response.WriteAsync($"{port}\n", http.RequestAborted);
            return;
        }

        LogForward(log, rights.Principal ?? ExecAuthorizer.Anonymous, http.Connection.RemoteIpAddress, task, port);
        using var socket = await Connect(network, port);
        if (socket is null)
        {
            await ApiCall.Refuse(http, Status502BadGateway, $"Nothing in the task takes connections on port {port}");
            return;
        }

        http.Response.Headers.Upgrade = PortTunnel.Protocol;
        var tunnel = await upgrade.UpgradeAsync();
        var gone = Task.WhenAny(running.Ended, Task.Delay(Timeout.InfiniteTimeSpan, time, http.RequestAborted));
        await Relay(socket, tunnel, gone, ended => authorizer.WatchRights(id, caller, rights, ended, time));
    }

    private async Task Relay(Socket socket, Stream tunnel, Task peerGone, Func<Task, Task> watchRights)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStopping);
        var relay = PortTunnel.Run(socket, tunnel, stop.Token);
        var ended = Task.WhenAny(relay, peerGone);

        // A question that has failed is no refusal.
        if (await Task.WhenAny(ended, watchRights(ended)) is { IsFaulted: true }) await ended;

        // What the task or the caller has written last is still on its way.
        stop.CancelAfter(peerGone.IsCompleted ? ConnectTimeout : TimeSpan.Zero);
        await relay;
    }

    /// <summary>A server may listen on either loopback address, or only on the machine's own.</summary>
    private async Task<Socket?> Connect(TaskNetwork network, int port)
    {
        List<IPAddress> addresses = [IPAddress.Loopback, IPAddress.IPv6Loopback];
        if (network.Namespace is null) addresses.Add(IPEndPoint.Parse(identity.LocalEndpoint).Address);

        using var timeout = new CancellationTokenSource(ConnectTimeout, time);
        foreach (var address in addresses)
        {
            try
            {
                var socket = await network.Connect(new IPEndPoint(address, port), timeout.Token);
                socket.NoDelay = true;
                return socket;
            }
            catch (Exception e) when (e is SocketException or IOException or NotSupportedException or OperationCanceledException)
            {
                // The next address may be the right one.
            }
        }

        return null;
    }

    [LoggerMessage(6354, LogLevel.Information, "Port forward: principal {Principal} from {Address} to task {Task}, port {Port}")]
    private static partial void LogForward(ILogger log, string principal, IPAddress? address, string task, int port);

    private sealed record Target(ExecQuestion About, int[] Declared, ValueRange[] Held)
    {
        public bool Holds(int port) => Array.Exists(Held, range => range.Begin <= (ulong)port && (ulong)port <= range.End);
    }
}
