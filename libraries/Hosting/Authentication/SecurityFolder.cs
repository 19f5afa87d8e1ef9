using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;

namespace MesosOrleans.Authentication;

/// <summary>The files that <c>mesos init</c>, a join or <c>mesos login</c> writes. The settings come last, and complete it.</summary>
internal sealed record SecurityFolder(string Root)
{
    public string Authority => In("ca.crt");

    public string Certificate => In("node.crt");

    public string Key => In("node.key");

    public string Credential => In("credential");

    public string ClusterKey => In("cluster.key");

    public string SecretsKey => In("secrets.key");

    public string Settings => In("settings.json");

    /// <summary>An agent's copy of its cluster's default. It is apart from the settings, which belong to the machine's operator.</summary>
    public string EnforceLimits => In("enforce_limits");

    /// <summary>An agent's saved address, if nobody chose it. Only such an address is replaced when the machine loses it.</summary>
    public string DetectedIp => In("detected_ip");

    /// <summary>Marks an agent that has joined with an ephemeral token, with which it may join again after its retirement.</summary>
    public string Ephemeral => In("ephemeral");

    /// <summary>The port of an agent's last start, at which a copy of the folder finds its original.</summary>
    public string LastPort => In("last_port");

    public bool IsComplete => File.Exists(Settings);

    public static SecurityFolder OfWorkDir(string workDir) => new(Path.Combine(Path.GetFullPath(workDir), "security"));

    public string In(string name) => Path.Combine(Root, name);

    public ImmutableDictionary<string, string> ReadSettings() => IsComplete ? AppSettings.Read(SavedText.Read(Settings), Settings) : [];

    public void WriteSettings(IEnumerable<KeyValuePair<string, string>> settings)
    {
        var section = new JsonObject();
        foreach (var (name, value) in settings.OrderBy(one => one.Key, StringComparer.Ordinal)) section[name] = value;
        PrivateFile.Write(Settings, $"{new JsonObject { ["Mesos"] = section }}\n");
    }

    /// <summary>Creates the key on first use. It never changes, so a renewal replaces only one file.</summary>
    public ECDsa OpenKey()
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        try
        {
            if (PrivateFile.ReadOrNull(Key) is { } pem) key.ImportFromPem(pem);
            else PrivateFile.Write(Key, key.ExportPkcs8PrivateKeyPem() + "\n");
            return key;
        }
        catch (Exception e) when (e is ArgumentException or CryptographicException)
        {
            throw new CredentialsException($"{Key} is damaged; put back a copy of it", e);
        }
    }

    public void WriteCredential(Credential login) =>
        PrivateFile.Write(Credential, $"{new JsonObject { ["principal"] = login.Principal, ["secret"] = login.Secret }}\n");
}
