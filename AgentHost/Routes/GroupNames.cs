using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Networks;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Routing;

namespace MesosOrleans.AgentHost.Routes;

/// <summary>Lets a container reach the services of its group by name, and lets them reach any of its ports.</summary>
internal sealed partial class GroupNames(
    FlagValues flags, RouterSupervisor router, LinkLeases leases, NameRedirects redirects, ILogger<GroupNames> log)
{
    private const string Loopback = "127.0.0.1";

    /// <summary>A nested container shares the network and the hosts file of its parent.</summary>
    public static bool Concerns(ContainerSpec spec) =>
        spec is { Parent: null, Setup: { Hosts: not null } or { Tunnel: not null } };

    public async Task<ContainerSpec> Prepare(ContainerSpec spec, CancellationToken cancel)
    {
        if (spec.Setup!.Tunnel is { } tunnel)
        {
            await OpenTunnel(spec.Id.Value, tunnel, cancel);
            if (spec.External is { } request)
            {
                var variables = request.Environment.SetItem(ContainerSupport.RouterPortVariable, $"{tunnel.Port}");
                spec = spec with { External = request with { Environment = variables } };
            }
        }

        if (spec.Setup!.Hosts is not { } hosts)
        {
            return spec;
        }

        try
        {
            return WithHosts(spec, hosts, await LeaseAddresses(spec, hosts, cancel));
        }
        catch (ContainerizerException e) when (!hosts.IsRequired)
        {
            leases.RemoveAddresses(spec.Id.Value);
            LogNoNames(log, spec.ExecutorId.Value, e.Message);
            return spec;
        }
    }

    private static ContainerSpec WithHosts(ContainerSpec spec, GroupHosts hosts, List<Label> peers)
    {
        if (spec.Network is { } network)
        {
            var own = network.Infos.SelectMany(info => info.IpAddresses).FirstOrDefault()?.IpAddress ?? Loopback;
            NameFiles.AddHosts(network, [.. hosts.Own.Select(name => new Label(name, own)), .. peers]);
            return spec;
        }

        // Docker's engine chooses the address later, and writes it into the hosts file only for the host name.
        var container = spec.Container!;
        var docker = container.Docker!;
        var hostname = docker.Parameters.LastOrDefault(one => one.Key is "hostname" or "h")?.Value;
        List<Parameter> added = [];
        if (hostname is null && hosts is { IsRequired: true, Own: [var first, ..] })
        {
            hostname = first;
            added.Add(new("hostname", first));
        }

        var others = hosts.Own.Where(name => name != hostname).Select(name => new Label(name, Loopback));
        added.AddRange(others.Concat(peers).Select(entry => new Parameter("add-host", $"{entry.Key}:{entry.Value}")));
        return spec.With(container with { Docker = docker with { Parameters = [.. docker.Parameters, .. added] }, Raw = [] });
    }

    private Task<ServiceLink[]> OpenTunnel(string container, TaskTunnel tunnel, CancellationToken cancel)
    {
        var ip = flags.Get(AgentFlags.Ip).ToString();
        ServiceLink[] links = [new(tunnel.Service, ServiceLink.AnyPort, ip, tunnel.Port) { TaskId = tunnel.TaskId }];
        return router.Open(Grant, cancel);

        ServiceLink[] Grant()
        {
            leases.Extend(container, links);
            return links;
        }
    }

    /// <summary>Returns the address for each name.</summary>
    private async Task<List<Label>> LeaseAddresses(ContainerSpec spec, GroupHosts hosts, CancellationToken cancel)
    {
        if (spec.Network is null && spec.Container?.Docker is null)
        {
            throw new ContainerizerException("the names of a group need a container with a network of its own");
        }

        if (hosts.Peers.IsEmpty)
        {
            return [];
        }

        if (!Environment.IsPrivilegedProcess)
        {
            throw new ContainerizerException("the names of a group need an agent that runs as root; or set groupNames to false");
        }

        var gateway = await router.OpenGateway(spec.Network?.Gateway?.Address);
        var services = hosts.Peers.Select(peer => peer.Value!).Distinct();
        var links = await router.Open(() => leases.GrantAddresses(spec.Id.Value, services, gateway), cancel);
        await redirects.Ensure();
        return [.. hosts.Peers.Select(peer => new Label(peer.Key, links.First(link => link.Service == peer.Value).Address))];
    }

    [LoggerMessage(7413, LogLevel.Warning, "Task {TaskId} starts without the names of its group: {Reason}")]
    private static partial void LogNoNames(ILogger log, string taskId, string reason);
}
