using System.Collections.Concurrent;
using System.Net.Sockets;
using MesosOrleans.Connection;
using MesosOrleans.Exec;
using MesosOrleans.Protocol;
using MesosOrleans.Web;
using Microsoft.AspNetCore.Http.Features;

namespace MesosOrleans.AgentHost.Volumes.Helpers;

/// <summary>Joins helper tasks to the command line or to another agent, over the agents' HTTP port and so with its TLS.</summary>
internal sealed class HelperStreams(AgentMaster master, IHostApplicationLifetime lifetime, TimeProvider time)
{
    private readonly ConcurrentDictionary<ContainerId, (HelperDoor Door, string? TokenHash)> _doors = new();

    /// <summary>The token is the only right that counts. The masters have checked the rights of whoever chose it.</summary>
    public void Map(IEndpointRouteBuilder app) => app.Map(VolumeHelper.Route, Serve).WithAccess(RouteAccess.Public).WithHelp(
        VolumeHelper.Route, "Upgrades to a connection with the task of an export, an import or a move.",
        $"The header {VolumeHelper.TokenHeader} must have the operation's token.");

    public HelperDoor Open(ContainerId container, VolumeHelper helper)
    {
        var door = new HelperDoor(time);
        _doors[container] = (door, helper.TokenHash);
        if (helper.Peer is { } peer) _ = Dial(door, peer);

        return door;
    }

    public void Close(ContainerId container)
    {
        if (_doors.TryRemove(container, out var open)) open.Door.Dispose();
    }

    private async Task Serve(HttpContext http)
    {
        var hash = VolumeHelper.HashOf(http.Request.Headers[VolumeHelper.TokenHeader].ToString());
        if (_doors.Values.FirstOrDefault(open => open.TokenHash == hash).Door is not { } door)
        {
            await ApiCall.Refuse(http, StatusCodes.Status404NotFound, "No task of a volume operation waits for this token");
            return;
        }

        if (http.Features.Get<IHttpUpgradeFeature>() is not { IsUpgradableRequest: true } upgrade)
        {
            await ApiCall.Refuse(http, StatusCodes.Status400BadRequest, $"The request must upgrade to {PortTunnel.Protocol}");
            return;
        }

        using var task = await door.Accept(http.RequestAborted);
        if (task is null)
        {
            await ApiCall.Refuse(http, StatusCodes.Status410Gone, "The task has ended");
            return;
        }

        http.Response.Headers.Upgrade = PortTunnel.Protocol;
        await door.Relay(task, await upgrade.UpgradeAsync(), lifetime.ApplicationStopping);
    }

    private async Task Dial(HelperDoor door, HelperPeer peer)
    {
        while (await door.Accept(lifetime.ApplicationStopping) is { } task)
        {
            _ = Connect(door, task, peer);
        }
    }

    private async Task Connect(HelperDoor door, Socket task, HelperPeer peer)
    {
        using var connection = task;
        using var http = HttpClients.Create(master.Guard.HandlerForAgents(master.Tls), Timeout.InfiniteTimeSpan);
        try
        {
            var scheme = master.Tls is null ? Uri.UriSchemeHttp : Uri.UriSchemeHttps;
            await using var tunnel = await VolumeStreamClient.Open(http, scheme, peer.Address, peer.Token, lifetime.ApplicationStopping);
            await door.Relay(task, tunnel, lifetime.ApplicationStopping);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            await HelperDoor.Answer(task, e.Message).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
