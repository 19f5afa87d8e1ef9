using System.Collections.Immutable;
using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using MesosOrleans.Routing;

namespace MesosOrleans.Services.Marathon;

/// <summary>Reads and writes <c>uses</c> and <c>publish</c>.</summary>
internal static class RoutingFields
{
    public static ImmutableArray<string> ReadUses(JsonFields app)
    {
        foreach (var label in TaskReader.ReadLabels(app).Where(RouteLabels.IsOne))
            app.Error($"labels/{label.Key}", "is reserved: remove it");
        var (ids, prefixes) = (app.Texts("uses").Select(name => ServiceIds.Resolve(name)).ToList(), new HashSet<string>());
        foreach (var (index, id) in ids.Index())
        {
            if (ServiceIds.Validate(id) is { } error) app.Error($"uses({index})", error);
            app.Check(prefixes.Add(RouteLabels.PrefixOf(id)), $"uses({index})", $"would set {RouteLabels.PrefixOf(id)}_HOST a second time");
        }

        return [.. ids.Order(StringComparer.Ordinal)];
    }

    public static ImmutableArray<Publication> ReadPublish(JsonFields app, TaskTemplate task)
    {
        List<Publication> all = [];
        foreach (var fields in app.Objects("publish"))
        {
            var one = Read(app, fields);
            fields.Check(
                TcpPorts(task).Any(name => one.PortName == "" || name == one.PortName), "portName",
                one.PortName == "" ? "needs a TCP port, and the service has none" : $"is '{one.PortName}', but no TCP port has that name");
            fields.Check(!all.Exists(one.ConflictsWith), "port", $"publishes {one} a second time");
            all.Add(one);
        }

        return [.. all];
    }

    public static IEnumerable<string> TcpPorts(TaskTemplate task) =>
        task.Ports.Where(port => port.Protocol != "udp").Select(port => port.Name ?? "");

    public static JsonArray? WriteUses(TaskTemplate task) => task.Uses.IsEmpty ? null : task.Uses.ToJson(id => id);

    public static JsonArray? WritePublish(ServiceDefinition app) =>
        app.Publish.IsEmpty ? null : app.Publish.ToJson(one => MarathonJson.Fields(
        ("port", one.Port), ("protocol", one.Protocol), ("host", one.Host == "" ? null : one.Host), ("path", one.IsTcp ? null : one.Path),
        ("portName", one.PortName == "" ? null : one.PortName),
        ("tls", SecretAliases.WriteUse(app.Task, one.TlsSecret is { } name ? new(name) : null)),
        ("agents", one.Agents.IsEmpty ? null : MarathonJson.Fields([.. one.Agents.Select(pair => (pair.Key, (JsonNode?)pair.Value))]))));

    private static Publication Read(JsonFields app, JsonFields fields)
    {
        var (host, path) = (fields.Text("host")?.ToLowerInvariant(), fields.Text("path"));
        var secret = fields.Has("tls") ? SecretAliases.ReadUse(app, fields.Object("tls")).Reference!.Name : null;
        var needsHttp = (host ?? path ?? secret) is not null;
        var protocol = fields.Choice("protocol", "tcp", "http", "http2") ?? (needsHttp ? "http" : "tcp");
        fields.Check(protocol != "tcp" || !needsHttp, "protocol", "must be http or http2 with host, path or tls");
        fields.Check(fields.Has("port") || host is not null, "port", "is required without a host");
        fields.Check(host is null || PublishGrant.IsHost(host), "host", "must be a name such as shop.example.com or *.example.com");
        fields.Check(path is null || IsPath(path), "path", "must be a prefix such as /api, made of letters, digits and -._~");
        return new()
        {
            Port = fields.Integer("port", 1, PortReader.MaxPort) ?? (fields.Has("port") ? 0 : secret is null ? 80 : 443),
            Protocol = protocol,
            Host = host ?? "",
            Path = "/" + path?.Trim('/'),
            PortName = fields.Text("portName") ?? "",
            TlsSecret = secret,
            Agents = [.. fields.Map("agents").Select(pair => new Label(pair.Key, pair.Value))],
        };
    }

    private static bool IsPath(string path) => path is ['/', ..] && path.TrimEnd('/').Split('/').Skip(1)
        .All(part => part is not ("" or "." or "..") && part.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_' or '~'));
}
