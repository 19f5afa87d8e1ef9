using System.Collections.Immutable;

namespace MesosOrleans.Security;

/// <summary>Guards all changes of secrets, and names the keys that the cluster has used.</summary>
[GenerateSerializer, Immutable, Alias("mesos.SecretsHead")]
internal sealed record SecretsHead(
    [property: Id(0)] long Revision, [property: Id(1)] ImmutableArray<string> KeyIds, [property: Id(2)] string? ActiveKeyId)
{
    public static readonly SecretsHead Empty = new(0, [], null);
}

/// <summary>The version is the time of the change, in Unix milliseconds, so that it does not repeat after a restore.</summary>
[GenerateSerializer, Immutable, Alias("mesos.StoredSecret")]
internal sealed record StoredSecret(
    [property: Id(0)] string Role, [property: Id(1)] string Name, [property: Id(2)] long Version, [property: Id(3)] string KeyId,
    [property: Id(4)] byte[] Sealed)
{
    public string Key => KeyOf(Role, Name);

    /// <summary>Authenticated with the value, so that no record can take another's place.</summary>
    public string Context => $"secret {Key} {Version}";

    public Protocol.Label VersionLabel => new(Protocol.TaskSecrets.VersionLabel + Key, $"{Version}");

    public static string KeyOf(string role, string name) => $"{role} {name}";
}
