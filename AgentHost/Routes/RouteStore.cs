using System.Text;
using System.Text.Json;
using MesosOrleans.AgentHost.Secrets;
using MesosOrleans.FileTrees;
using MesosOrleans.Routing;

namespace MesosOrleans.AgentHost.Routes;

/// <summary>
/// The agent's rows of the route table, with a file for each, so that a router can start without the silos. The files on disk lack the TLS
/// keys, which stay on a file system in memory. A full disk does not keep a change from the router.
/// </summary>
internal sealed class RouteStore
{
    private const string KeysFolder = "routes";

    private readonly string _folder;
    private readonly string _drainMarker;
    private readonly SecretVault _vault;
    private readonly Dictionary<string, RouteEntry> _rows = [];
    private bool _hasHeard;

    public RouteStore(string directory, string secretsDirectory)
    {
        (_folder, _vault) = ($"{directory}/table", new(secretsDirectory, $"{directory}/secrets_path"));
        AccessLogDirectory = $"{directory}/access";
        _drainMarker = $"{directory}/draining";
        IsDraining = File.Exists(_drainMarker);
        Try(() => Load(_folder));
        if (!_vault.IsEmpty) Try(() => Load(_vault.CreateFolder(KeysFolder, SecretVault.Private)));
        NotePorts();
    }

    /// <summary>The ports of all routes. Any thread may read this.</summary>
    public Values.Ranges PublishedPorts { get; private set; } = Values.Ranges.Empty;

    public IReadOnlyDictionary<string, RouteEntry> Rows => _rows;

    public string AccessLogDirectory { get; }

    public bool IsDraining { get; private set; }

    /// <summary>Why a load balancer should send no traffic here, or null. An outage of the silos is no reason (invariant 8).</summary>
    public string? Unready
    {
        get
        {
            if (IsDraining) return "draining";

            return _hasHeard || _rows.Count > 0 ? null : "no routes yet";
        }
    }

    /// <summary>The services for which the silos have an older certificate than this agent.</summary>
    public HashSet<string> NewerCertificates { get; } = [];

    /// <summary>Ignores what a full disk or a torn file causes. The silos send all rows again after a restart.</summary>
    public static void Try(Action access)
    {
        try
        {
            access();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            // The agent reports a full disk elsewhere.
        }
    }

    public static void Write(string path, string text) =>
        AtomicFile.Write(path, Encoding.UTF8.GetBytes(text), options: AtomicWrite.CreateDirectory);

    /// <summary>Returns the command that makes the same change in the router.</summary>
    public RouterCommand Apply(RouteUpdate update)
    {
        string[] removed =
        [
            .. update.Retained is { } kept ? _rows.Keys.Except(kept) : [],
            .. update.Rows.Where(row => row.Value is null).Select(row => row.Key),
        ];
        RouteEntry[] entries =
            [.. update.Rows.Values.OfType<string>()
                .Select(json => KeepCertificates(JsonSerializer.Deserialize(json, RoutingJson.Default.RouteEntry)!))];
        SetDraining(update.IsDraining);
        _hasHeard = true;
        foreach (var key in removed) Set(key, null);
        foreach (var entry in entries) Set(entry.Key, entry);
        NotePorts();
        return new(entries, removed, update.Retained);
    }

    public void Clear()
    {
        foreach (var key in _rows.Keys.ToList()) Set(key, null);
        if (!_vault.IsEmpty) Try(() => _vault.Sweep(new HashSet<string>()));
    }

    private static bool HasKeys(RouteEntry? entry) => entry?.Routes.Any(route => route.Tls?.Pem is not null) == true;

    private static void Save(string folder, string key, RouteEntry? entry)
    {
        var path = $"{folder}/{key.Replace('/', '_')}.json";
        if (entry is null) File.Delete(path);
        else Write(path, JsonSerializer.Serialize(entry, RoutingJson.Default.RouteEntry));
    }

    private void NotePorts() =>
        PublishedPorts = Teams.TeamPorts.RangesOf(_rows.Values.SelectMany(row => row.Routes).Select(route => route.Port));

    private void Load(string folder)
    {
        foreach (var file in Directory.Exists(folder) ? Directory.GetFiles(folder, "*.json") : [])
        {
            Try(() =>
            {
                if (JsonSerializer.Deserialize(File.ReadAllBytes(file), RoutingJson.Default.RouteEntry) is { } entry)
                    _rows[entry.Key] = entry;
            });
        }
    }

    /// <summary>After a restore, the silos may have an older version of a secret or none.</summary>
    private RouteEntry KeepCertificates(RouteEntry entry)
    {
        var known = _rows.GetValueOrDefault(entry.Key)?.Routes.Select(route => route.Tls) ?? [];
        _ = entry.Routes.Any(one => Newest(one.Tls) != one.Tls) ? NewerCertificates.Add(entry.Key) : NewerCertificates.Remove(entry.Key);
        return entry with { Routes = SharedCertificates.OmitRepeats(entry.Routes.Select(route => route with { Tls = Newest(route.Tls) })) };

        RouteCertificate? Newest(RouteCertificate? sent) =>
            known.FirstOrDefault(one => one?.Secret == sent?.Secret && one?.Version > sent?.Version, sent);
    }

    private void SetDraining(bool isDraining)
    {
        if (isDraining == IsDraining) return;

        IsDraining = isDraining;
        if (isDraining) Try(() => Write(_drainMarker, ""));
        else Try(() => File.Delete(_drainMarker));
    }

    private void Set(string key, RouteEntry? entry)
    {
        if (entry is null) Try(new AccessLogFiles(AccessLogDirectory, key).Delete);
        _rows.Remove(key, out var former);
        if (entry is not null) _rows[key] = entry;
        var plain = entry?.Routes.Select(route => route with { Tls = route.Tls is { } tls ? new(tls.Secret) : null });
        Try(() => Save(_folder, key, entry is null ? null : entry with { Routes = [.. plain!] }));
        if (HasKeys(entry) || HasKeys(former))
            Try(() => Save(_vault.CreateFolder(KeysFolder, SecretVault.Private), key, HasKeys(entry) ? entry : null));
    }
}
