using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;
using MesosOrleans.Http;
using MesosOrleans.Security;

namespace MesosOrleans.Silo.Security;

/// <summary>
/// The security folder of a silo from <c>mesos init</c> or a join. The silo signs its own certificate, so it starts after any time away.
/// </summary>
internal sealed class SiloIdentity : IUserDirectory
{
    public const string AccessFile = "access.json";

    /// <summary>Strangers may read this, so it names no path.</summary>
    public const string StaleFolder = "the silo's security folder is older than the cluster key; start a silo that has the key, "
        + "or put back a copy of the folder from after 'mesos key rotate'";

    private readonly Lock _gate = new();
    private PublicKey _publicKey;
    private string _savedKeyId;
    private X509Certificate2? _certificate;
    private AccessView? _saved;
    private volatile AccessView _view;
    private volatile ClusterKeyring _keys;
    private volatile bool _lacksKey;

    /// <exception cref="CredentialsException">A file is missing or damaged.</exception>
    public SiloIdentity(SecurityFolder folder, StoredSilo self, TimeSpan lifetime)
    {
        (Folder, Self, Lifetime) = (folder, self, lifetime);
        (_keys, var state) = Read(folder);
        _view = new(state, _keys, lifetime);
        _savedKeyId = _view.Key.Id;
        DemandValidAuthority(TimeProvider.System.GetUtcNow());
        using var pair = folder.OpenKey();
        (_publicKey, _certificate) = (new(pair), CertificateAuthority.ParseOrNull(PrivateFile.ReadOrNull(folder.Certificate)));
        FormerAddress = _certificate?.GetNameInfo(X509NameType.SimpleName, forIssuer: false) ?? self.Address;
        Save(TimeProvider.System.GetUtcNow());
    }

    public SecurityFolder Folder { get; }

    public StoredSilo Self { get; }

    /// <summary>The address of the silo's last start, which differs after a move.</summary>
    public string FormerAddress { get; }

    public TimeSpan Lifetime { get; }

    public ClusterKeyring Keys => _keys;

    public AccessView View => _view;

    public TeamTable Teams => _view.Teams;

    /// <summary>Whether the latest records need a key that the folder does not have.</summary>
    public bool LacksKey => _lacksKey;

    public static (ClusterKeyring Keys, AccessState State) Read(SecurityFolder folder)
    {
        try
        {
            var keys = ClusterKeyring.Parse(File.ReadAllText(folder.ClusterKey)) ?? throw new IOException("cluster.key is damaged");
            var state = JsonSerializer.Deserialize<AccessState>(File.ReadAllText(folder.In(AccessFile))) is { Authorities: [_, ..] } read
                ? read
                : throw new JsonException();
            var key = keys.ActiveIn(state) ?? throw new IOException($"cluster.key lacks the key {state.Keys!.Active}");
            key.Open(state.Authorities[0].SealedKey, state.Authorities[0].Certificate);
            return (keys, state);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException or CryptographicException)
        {
            var reason = e is CryptographicException ? "cluster.key belongs to another cluster"
                : e is JsonException ? $"{AccessFile} is damaged"
                : e.Message;
            throw new CredentialsException($"{folder.Root} cannot be used: {reason}; put back your copy of that folder", e);
        }
    }

    public static StoredSilo Describe(IPAddress advertised, int port, string hostname, string? furtherNames)
    {
        var names = AccessRules.Normalize(IPAddress.IsLoopback(advertised) ? "localhost" : hostname, hostname, advertised.ToString());
        if (AccessRules.ValidateNames(names) is { } problem) throw new CredentialsException(problem);

        var further = AccessRules.Normalize(furtherNames is null or "" ? [] : furtherNames.Split(',', StringSplitOptions.TrimEntries));
        if (Array.Find(further, name => !AccessRules.IsName(name)) is { } bad)
        {
            throw new CredentialsException($"'{bad}' in --silo_names is not a host name or an address; give it without a port or wildcard");
        }

        var address = new IPEndPoint(advertised, port).ToString();
        var aliases = further.Select(name => IPAddress.TryParse(name, out var ip) ? $"{new IPEndPoint(ip, port)}" : $"{name}:{port}");
        return new(address, [.. names.Union(further)]) { Aliases = [.. aliases.Except([address])] };
    }

    public static SiloIdentity? Open(FlagValues flags, SiloAddresses at) => flags.Folder is not { } folder ? null : new(
        folder, Describe(at.Advertised, at.AdvertisedHttp, ProcessFlags.HostnameOf(flags, at.Advertised), flags.Get(JoinFlags.SiloNames)),
        flags.Get(JoinFlags.CertificateLifetime));

    public Credential? Find(string principal) => _view.Find(principal);

    public Credential? FindFormer(string principal) => _view.FindFormer(principal);

    public Acls Extend(Acls given) => _view.Extend(given);

    public void AddKey(SealingKey key)
    {
        lock (_gate)
        {
            var keys = _keys.With(key);
            if (keys == _keys) return;

            PrivateFile.Write(Folder.ClusterKey, keys.Format() + "\n");
            _keys = keys;
            _view = new(_view.State, keys, Lifetime);
        }
    }

    /// <exception cref="ApiException">The records need a key that this silo lacks, so it must neither use nor overwrite them.</exception>
    public void Apply(AccessState? state)
    {
        lock (_gate)
        {
            var merged = state is null ? _view.State : AccessMerge.Of(_view.State, state);
            _lacksKey = _keys.ActiveIn(merged) is null;
            if (_lacksKey)
            {
                throw new ApiException(503, $"{Folder.ClusterKey} lacks the key {merged.Keys!.Active}, which has replaced its own. "
                    + "Start a silo that has it, or put back a copy of the folder from after the change");
            }

            if (merged != _view.State) _view = new(merged, _keys, Lifetime);
        }
    }

    /// <summary>Brings the files up to date, and renews the certificate if it is due. Returns the revision that they hold.</summary>
    public long Save(DateTimeOffset now)
    {
        lock (_gate)
        {
            // This comes before the records, so that a crash cannot leave the former key in use.
            if (_savedKeyId != _view.Key.Id) ReplaceNodeKey(now);

            if (_saved != _view)
            {
                PrivateFile.Write(Folder.In(AccessFile), JsonSerializer.Serialize(_view.State));
                PrivateFile.Write(Folder.Authority, _view.Trust.Authorities);
                _saved = _view;
            }

            if (_view.Signer.IsDue(_certificate, _publicKey, Self.Names, now))
            {
                var pem = _view.Signer.Issue(_publicKey, JoinToken.Silo, Self.Address, Self.Names, now);
                PrivateFile.Write(Folder.Certificate, pem);
                _certificate = X509Certificate2.CreateFromPem(pem);
            }

            return _view.State.Revision;
        }
    }

    /// <summary>The silo's own key leaks with the cluster key, and would fit every later certificate of the silo.</summary>
    private void ReplaceNodeKey(DateTimeOffset now)
    {
        using var pair = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var publicKey = new PublicKey(pair);
        var pem = _view.Signer.Issue(publicKey, JoinToken.Silo, Self.Address, Self.Names, now);
        PrivateFile.Write(Folder.Key, pair.ExportPkcs8PrivateKeyPem() + "\n");
        PrivateFile.Write(Folder.Certificate, pem);
        _publicKey = publicKey;
        _certificate = X509Certificate2.CreateFromPem(pem);
        _savedKeyId = _view.Key.Id;
    }

    /// <summary>The silo would otherwise report that it is ready, while no client could trust it.</summary>
    private void DemandValidAuthority(DateTimeOffset now)
    {
        var start = _view.Signer.Certificate.NotBefore.ToUniversalTime();
        if (start <= now.UtcDateTime) return;

        throw new CredentialsException($"the cluster's CA is valid only from {start:u}, and this machine's clock shows {now:u}; "
            + "set the clock right, or start the silo at that time if the clock was ahead during 'mesos init'");
    }
}
