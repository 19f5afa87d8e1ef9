using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services.Marathon;

/// <summary>Reads port definitions on the host's network, and port mappings on other networks.</summary>
internal static class PortReader
{
    public const int MaxPort = 65535;

    public static ImmutableArray<ServicePort> Read(JsonFields app, DockerNetwork network, bool hasDefault)
    {
        var (container, docker) = (app.Object("container"), app.Object("container").Object("docker"));
        var (current, old) = (ReadMappings(container, network), ReadMappings(docker, network));
        docker.Check(current.IsEmpty || old.IsEmpty, "portMappings", "must not be given together with container.portMappings");
        var (owner, mappings) = old.IsEmpty ? (container, current) : (docker, old);
        var field = app.Has("portDefinitions") ? "portDefinitions" : "ports";
        var definitions = ReadDefinitions(app);
        if (network != DockerNetwork.Host)
        {
            // Marathon before 1.5 repeats the service ports of mappings as definitions.
            var repeats = definitions.Index().All(d => d.Item.Port == 0 || d.Item.Port == mappings.ElementAtOrDefault(d.Index)?.Port);
            app.Check(repeats, field, "is only for the host's network: use container.portMappings");
            return Validate(owner, "portMappings", mappings);
        }

        owner.Check(mappings.IsEmpty, "portMappings", "needs the network mode container/bridge or container; or use portDefinitions");
        return hasDefault && !app.Has(field) ? [new ServicePort { Name = "default" }] : Validate(app, field, definitions);
    }

    private static ImmutableArray<ServicePort> ReadDefinitions(JsonFields app)
    {
        var required = app.Bool("requirePorts") ?? false;
        var numbers = app.Integers("ports", 0, MaxPort);
        var ports = app.Objects("portDefinitions").Select(port => ReadPort(port, "port")).ToList();
        if (ports.Count == 0) ports.AddRange(numbers.Select(number => new ServicePort { Port = number }));
        app.Check(numbers.IsEmpty || numbers.SequenceEqual(ports.Select(p => p.Port)), "ports", "differs from portDefinitions: give one");
        return [.. ports.Select(port => port with { HostPort = required ? port.Port : 0 })];
    }

    private static ImmutableArray<ServicePort> ReadMappings(JsonFields owner, DockerNetwork network) =>
        [.. owner.Objects("portMappings").Select(mapping => ReadMapping(mapping, network))];

    private static ServicePort ReadMapping(JsonFields mapping, DockerNetwork network)
    {
        mapping.Unsupported("networkNames", "a container joins one network");
        var host = mapping.Integer("hostPort", 0, MaxPort) ?? (network == DockerNetwork.User ? null : 0);
        var inside = mapping.Integer("containerPort", 0, MaxPort) ?? 0;
        mapping.Check(host is not null || inside > 0, "containerPort", "must not be 0 without a hostPort");
        return ReadPort(mapping, "servicePort") with { HostPort = host, ContainerPort = inside };
    }

    private static ServicePort ReadPort(JsonFields port, string numberField)
    {
        var name = port.NonEmptyText("name");
        port.Check(name is null || ServiceIds.IsDnsLabel(name), "name", "must have only a-z, 0-9 and '-' between them");
        var protocol = port.Choice("protocol", "tcp", "udp", "udp,tcp", "tcp,udp") ?? "tcp";
        return new ServicePort
        {
            Port = port.Integer(numberField, 0, MaxPort) ?? 0,
            Protocol = protocol == "tcp,udp" ? "udp,tcp" : protocol,
            Name = name,
            Labels = TaskReader.ReadLabels(port),
        };
    }

    private static ImmutableArray<ServicePort> Validate(JsonFields owner, string field, ImmutableArray<ServicePort> ports)
    {
        var (names, services, hosts) = (new HashSet<string>(), new HashSet<int>(), new HashSet<int?>());
        foreach (var (index, port) in ports.Index())
        {
            owner.Check(port.Name is null || names.Add(port.Name), $"{field}({index})/name", "is used by another port");
            var isUnique = (port.Port == 0 || services.Add(port.Port)) && (port.HostPort is not > 0 || hosts.Add(port.HostPort));
            owner.Check(isUnique, $"{field}({index})", "repeats a port number; for both protocols, give one port with 'udp,tcp'");
        }

        return ports;
    }
}
