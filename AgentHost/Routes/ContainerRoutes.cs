using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Routes;

/// <summary>Gives a container the addresses of the services that it uses, and the router as its resolver.</summary>
internal sealed class ContainerRoutes(FlagValues flags, RouterSupervisor router, GroupNames names)
{
    public bool Concerns(ContainerSpec spec) =>
        spec.Uses.Count > 0 || (spec.Network is not null && router.IsNeeded) || NeedsResolver(spec) || GroupNames.Concerns(spec);

    public async Task<ContainerSpec> Prepare(ContainerSpec spec, CancellationToken cancel)
    {
        spec = await PrepareUses(spec, cancel);
        return GroupNames.Concerns(spec) ? await names.Prepare(spec, cancel) : spec;
    }

    private async Task<ContainerSpec> PrepareUses(ContainerSpec spec, CancellationToken cancel)
    {
        // The router must know the network before the container listens, or it could take it for another machine's of that address.
        if (spec.Network is not null) await router.Tend();
        if (spec.Uses.Count == 0 && !NeedsResolver(spec)) return spec;

        var gateway = spec.Network is not null || HasOwnNetwork(spec) ? await router.OpenGateway(spec.Network?.Gateway?.Address) : null;
        var added = spec.Uses.Count == 0 ? []
            : (await router.Lease(spec.Id.Value, [.. spec.Uses], spec.Setup?.Prefixes ?? [], gateway ?? "127.0.0.1", cancel)).Variables;
        var request = spec.External;
        if (request is { Task: { Command: { } command } task })
        {
            var variables = command.Environment.UnionBy(added.Select(one => new EnvironmentVariable(one.Key, one.Value)), one => one.Name);
            if (added.Count > 0) request = request with { Task = task with { Command = command with { Environment = [.. variables] } } };
        }

        if (spec.Network is { } network)
        {
            if (flags.Get(RouterFlags.ContainerDns) && !network.HasOwnResolver && spec.Parent is null)
                Networks.NameFiles.SetNameServer(network, gateway!);
        }
        else if (request is not null && flags.Get(RouterFlags.ContainerDns))
        {
            var server = gateway ?? flags.Get(RouterFlags.Dns)!.First(one => one.Port == RouterFlags.DnsPort).Address.ToString();
            request = request with { Environment = request.Environment.SetItem(ContainerSupport.ResolverVariable, server) };
        }

        return spec with { External = request, Environment = spec.Environment.UnionBy(added, one => one.Key).ToDictionary() };
    }

    private bool NeedsResolver(ContainerSpec spec) =>
        flags.Get(RouterFlags.ContainerDns) && (spec.Network is { } network ? !network.HasOwnResolver : spec.External is not null);

    private bool HasOwnNetwork(ContainerSpec spec) => spec.Container?.Docker switch
    {
        { } docker when docker.Parameters.LastOrDefault(one => one.Key is "net" or "network") is { } given =>
            given.Value is not ("host" or "none"),
        { } docker => docker.Network is DockerNetwork.Bridge or DockerNetwork.User,

        // Docker puts an image in the style of Mesos 0.19, or the default image, on its bridge. The host's network reaches that too.
        _ => spec.External is not null && spec.Container?.Mesos?.Image is null
            && (spec.CommandContainer is not null || flags.IsGiven(ContainerizerFlags.DefaultContainerImage))
            && ContainerBridges.Find(flags.Get(RouterFlags.Bridges)).Gateway is not null,
    };
}
