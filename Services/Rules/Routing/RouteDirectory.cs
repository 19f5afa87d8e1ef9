using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using MesosOrleans.Protocol;
using MesosOrleans.Routing;

namespace MesosOrleans.Services;

/// <summary>One agent that follows the route table.</summary>
internal sealed class RouteSubscriber(SlaveInfo info, Guid stream)
{
    public SlaveInfo Info => info;

    public AgentPlace Place { get; } = AgentPlace.Of(info);

    public RouteStream Stream { get; } = new(stream);

    public RoutePull? Last { get; set; }

    public HashSet<string> Uses { get; set; } = [];

    public DateTimeOffset SeenAt { get; set; }

    public string Address => Last?.PublishIp ?? info.Ip ?? info.Hostname;

    public bool Needs(RouteRow? row) => row is not null
        && (Last is { ServesDns: true } || Uses.Contains(row.Entry.Key) || row.Claims.Any(claim => claim.Publication.IsServedBy(Place)));
}

/// <summary>A secret's certificate as the routers get it, or why it cannot be used.</summary>
internal sealed record CertificateLookup(RouteCertificate Certificate, string? Problem = null)
{
    private static readonly TimeSpan ExpiryWarning = TimeSpan.FromDays(14);

    /// <summary>Why clients refuse the certificate for this host, or soon will.</summary>
    public string? Check(string host, DateTimeOffset now)
    {
        if (Certificate.Pem is null) return Problem;
        using var leaf = X509Certificate2.CreateFromPem(Certificate.Pem);
        var name = host.Replace("*", "any", StringComparison.Ordinal);
        return Uri.CheckHostName(name) != UriHostNameType.Unknown && !leaf.MatchesHostname(name) ? $"the certificate is not for {host}"
            : leaf.NotAfter - now < ExpiryWarning ? $"the certificate is valid only until {leaf.NotAfter.ToUniversalTime():u}"
            : null;
    }
}

/// <summary>
/// The route table and who follows it. An agent gets the services that it publishes or its tasks use, and every row if it serves DNS. It
/// gets nothing until the table is whole, because a router's last table is better than a partial one.
/// </summary>
internal sealed class RouteDirectory(Func<string, string, CertificateLookup> certificateOf)
{
    private const int AgentsShown = 5;

    /// <summary>An agent pulls every 5 s while it has a router, and otherwise every 30 s.</summary>
    private static readonly TimeSpan Liveness = TimeSpan.FromSeconds(35), UsualDelay = TimeSpan.FromSeconds(0.5);

    private readonly Dictionary<string, (string Json, RouteRow Row)> _rows = [];
    private HashSet<string>? _awaitedServices;
    private string[]? _unknownAgents;

    public Dictionary<string, RouteSubscriber> Subscribers { get; } = [];

    public bool NeedsNames => Subscribers.Values.Any(one => one.Last is { ServesDns: true });

    public IEnumerable<string> Behind =>
        Subscribers.Where(one => one.Value.Stream.IsBehind || MayBegin(one.Value)).Select(one => one.Key);

    public void ApplyServices(RouteUpdate update, DateTimeOffset now)
    {
        if (update.Retained is { } all)
        {
            _awaitedServices = [.. all];
            foreach (var key in _rows.Keys.Where(RouteEntry.IsService).Except(all).ToList()) Set(key, null, now);
        }

        foreach (var (key, json) in update.Rows)
        {
            Set(key, json, now);
            _awaitedServices?.Remove(key);
        }
    }

    /// <summary>Takes all rows for DNS. A null stands for an agent that has not reported, whose last row stays.</summary>
    public void ApplyNames(Dictionary<string, RouteEntry?> rows, DateTimeOffset now)
    {
        // Routers may hold such an agent's row from an earlier activation.
        foreach (var key in _unknownAgents?.Except(rows.Keys) ?? []) Announce(key, new(new(key, [], [], [], []), []), null, now);
        _unknownAgents = [.. rows.Where(row => row.Value is null).Select(row => row.Key)];
        foreach (var key in _rows.Keys.Where(key => !RouteEntry.IsService(key)).Except(rows.Keys).ToList()) Set(key, null, now);
        foreach (var entry in rows.Values.OfType<RouteEntry>()) Set(entry.Key, JsonSerializer.Serialize(new RouteRow(entry, [])), now);
    }

    public void RefreshCertificates(DateTimeOffset now)
    {
        foreach (var (key, (_, row)) in _rows.Where(one => one.Value.Row.Claims.Any(claim => claim.Publication.TlsSecret is not null)))
            Announce(key, row, null, now);
    }

    public RouteUpdate? Pull(RouteSubscriber agent, RoutePull pull, DateTimeOffset now)
    {
        var (former, uses) = (agent.Uses, pull.Uses.ToHashSet());
        (agent.Last, agent.Uses, agent.SeenAt) = (pull, uses, now);
        former.SymmetricExceptWith(uses);
        foreach (var key in agent.Stream.HasBegun ? former : []) agent.Stream.Add(key, now);
        if (MayBegin(agent))
            agent.Stream.Begin(
                _rows.Where(one => agent.Needs(one.Value.Row)).Select(one => one.Key), now, pull.ServesDns ? _unknownAgents : []);
        return agent.Stream.Next(
            pull.Cursor, key => _rows.GetValueOrDefault(key).Row is var row && agent.Needs(row) ? Cut(row, agent) : null);
    }

    /// <summary>Forgets the agents that have stopped pulling, and returns them.</summary>
    public List<string> Expire(DateTimeOffset now) =>
        Subscribers.Where(one => now - one.Value.SeenAt > Liveness).Select(one => one.Key).ToList().FindAll(Subscribers.Remove);

    /// <summary>The services of which a router has not confirmed a change.</summary>
    public string[] Lagging(DateTimeOffset now) =>
        [.. Subscribers.Values.SelectMany(one => one.Stream.WaitingSince(now - UsualDelay)).Where(RouteEntry.IsService).Distinct()];

    public ServiceAddress[] Addresses(string service, DateTimeOffset now)
    {
        if (!_rows.TryGetValue(service, out var found)) return [];
        var name = string.Join('.', Enumerable.Reverse(service[1..].Split('/')));
        var holder = "/" + string.Join('/', Enumerable.Reverse(name.Split('.')));
        ServiceAddress[] inDns = NeedsNames && (holder == service || !_rows.ContainsKey(holder))
            ? [new($"{name}.services.mesos", [], 0)] : [];
        return [.. found.Row.Claims.Select(claim => AddressOf(service, claim, now)), .. inDns];
    }

    private bool MayBegin(RouteSubscriber agent) =>
        !agent.Stream.HasBegun && _awaitedServices is { Count: 0 } && (agent.Last is not { ServesDns: true } || _unknownAgents is not null);

    private void Set(string key, string? json, DateTimeOffset now)
    {
        var before = _rows.GetValueOrDefault(key);
        if (before.Json == json) return;
        var row = json is null ? null : JsonSerializer.Deserialize<RouteRow>(json);
        if (row is null) _rows.Remove(key);
        else _rows[key] = (json!, row);
        Announce(key, before.Row, row, now);
    }

    private void Announce(string key, RouteRow? before, RouteRow? after, DateTimeOffset now)
    {
        foreach (var agent in Subscribers.Values.Where(one => one.Stream.HasBegun && (one.Needs(before) || one.Needs(after))))
            agent.Stream.Add(key, now);
    }

    private CertificateLookup? CertificateOf(RouteClaim claim) =>
        claim.Publication.TlsSecret is { } name ? certificateOf(claim.Role, name) : null;

    /// <summary>A key goes only to the agents that serve its route.</summary>
    private string Cut(RouteRow row, RouteSubscriber agent)
    {
        var routes =
            from claim in row.Claims
            let one = claim.Publication
            where one.IsServedBy(agent.Place)
            select new PublishedRoute(one.Port, Enum.Parse<RouteProtocol>(one.Protocol, ignoreCase: true), one.Host, one.Path, one.PortName)
            {
                Tls = CertificateOf(claim)?.Certificate,
                Since = claim.Since,
            };
        return JsonSerializer.Serialize(row.Entry with { Routes = [.. routes] }, RoutingJson.Default.RouteEntry);
    }

    private ServiceAddress AddressOf(string service, RouteClaim claim, DateTimeOffset now)
    {
        var route = claim.Publication;
        var chosen =
            Subscribers.Values.Where(one => route.IsServedBy(one.Place)).OrderBy(one => one.Address, StringComparer.Ordinal).ToList();
        var serving = chosen.Where(one => !one.Stream.Awaits(service) && ProblemOf(one) is null).Select(one => one.Address).ToHashSet();

        // Agents that share an address, as those of 'mesos local' do, need only one router on the port.
        var others = chosen.FindAll(one => !serving.Contains(one.Address));
        var problem = Subscribers.Count == 0 ? "no agent has asked the masters for routes; 'mesos agents' shows whether any is connected"
            : chosen is [] ? "no connected agent matches 'agents'"
            : _rows.Any(one =>
                one.Key != service && one.Value.Row.Claims.Any(its => its.Since > claim.Since && its.Publication.ConflictsWith(route)))
                ? "a service from after the restored backup has this address"
            : route.TlsSecret is { } secret && chosen.Exists(one => one.Last!.NewerCertificates?.Contains(service) == true)
                ? $"the routers' certificate is newer than the secret '{secret}', and a reboot loses it; set the secret again"
            : CertificateOf(claim)?.Check(route.Host, now) ?? others.Select(ProblemOf).FirstOrDefault(one => one is not null);
        return new(
            route.UrlOn(serving.FirstOrDefault("*")), [.. serving.Take(AgentsShown)], serving.Count, problem,
            others.Exists(one => one.Stream.Awaits(service)));

        string? ProblemOf(RouteSubscriber agent) =>
            agent.Last!.Problems.GetValueOrDefault(route.Port) ?? agent.Last.Problems.GetValueOrDefault(0);
    }
}
