using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services.Definitions;

/// <summary>Reads port definitions on the host's network, and port mappings on other networks.</summary>
internal static class PortReader
{
    public const int MaxPort = 65535;

    public static ImmutableArray<ServicePort> Read(JsonFields app, DockerNetwork network, bool hasDefault)
    {
        var (container, docker) = (app.Object("container"), app.Object("container").Object("docker"));
        var (current, old) = (ReadMappings(app, container), ReadMappings(app, docker));
        docker.Check(current.IsEmpty || old.IsEmpty, "portMappings", "must not be given together with container.portMappings");
        var (owner, mappings) = old.IsEmpty ? (container, current) : (docker, old);
        var field = app.Has("portDefinitions") ? "portDefinitions" : "ports";
        var definitions = ReadDefinitions(app);
        if (network != DockerNetwork.Host)
        {
            // As in Marathon, definitions only say how many mappings there are at least. Its releases before 1.5 wrote both.
            var random = new ServicePort { HostPort = 0, ContainerPort = 0 };
            var isBridge = network == DockerNetwork.Bridge;
            if (isBridge && hasDefault && !container.Has("portMappings") && !docker.Has("portMappings"))
                mappings = [random with { Name = "default" }];
            var added = definitions.Skip(mappings.Length).Select(_ => random with { HostPort = isBridge ? 0 : null });
            return Validate(owner, "portMappings", [.. mappings, .. added]);
        }

        // Marathon drops the mappings of an app on the host's network.
        return hasDefault && !app.Has(field) ? [new ServicePort { Name = "default" }] : Validate(app, field, definitions);
    }

    private static ImmutableArray<ServicePort> ReadDefinitions(JsonFields app)
    {
        var required = app.Bool("requirePorts") ?? false;
        var numbers = app.Integers("ports", 0, MaxPort);
        var ports = app.Objects("portDefinitions").Select(port => ReadPort(port, "port")).ToList();
        if (ports.Count == 0) ports.AddRange(numbers.Select(number => new ServicePort { Port = number }));
        app.Check(numbers.IsEmpty || numbers.SequenceEqual(ports.Select(p => p.Port)), "ports", "differs from portDefinitions: give one");
        var placed = ports.Select(port => port with { HostPort = required && !RandomPortLabel.IsOn(port) ? port.Port : 0 });
        return [.. placed.Select(RandomPortLabel.RemoveFrom)];
    }

    private static ImmutableArray<ServicePort> ReadMappings(JsonFields app, JsonFields owner)
    {
        var (network, named) = NetworkReader.Read(app);
        return [.. owner.Objects("portMappings").Select(mapping => ReadMapping(mapping, network, named))];
    }

    private static ServicePort ReadMapping(JsonFields mapping, DockerNetwork network, ImmutableArray<NetworkInfo> named)
    {
        var host = mapping.Integer("hostPort", 0, MaxPort) ?? (network == DockerNetwork.User ? null : 0);
        var inside = mapping.Integer("containerPort", 0, MaxPort) ?? 0;
        var name = NetworkReader.ReadChoice(mapping, named, hasHostPort: host is not null);
        return ReadPort(mapping, "servicePort") with { HostPort = host, ContainerPort = inside, NetworkName = name };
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
        var (names, services, hosts) = (new HashSet<string>(), new HashSet<(int, string)>(), new HashSet<(int?, string)>());
        foreach (var (index, port) in ports.Index())
        {
            owner.Check(port.Name is null || names.Add(port.Name), $"{field}({index})/name", "is used by another port");
            var isUnique = port.Protocol.Split(',').All(protocol => (port.Port == 0 || services.Add((port.Port, protocol)))
                && (port.HostPort is not > 0 || hosts.Add((port.HostPort, protocol))));
            owner.Check(isUnique, $"{field}({index})", "repeats a port number with the same protocol");
        }

        return ports;
    }
}
