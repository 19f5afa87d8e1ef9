using System.Security.Cryptography;
using System.Text;

namespace MesosOrleans.Protocol;

/// <summary>What an agent does for a task that reads or fills the volumes of a copy.</summary>
[GenerateSerializer, Immutable, Alias("mesos.VolumeHelper")]
internal sealed record VolumeHelper
{
    /// <summary>The route at which an agent joins a caller to the task that waits for the caller's token.</summary>
    public const string Route = "/slave(1)/volume_stream", TokenHeader = "Mesos-Stream-Token";

    /// <summary>Begins the name of the task's disruption group. A drain waits for such a task, also before it runs.</summary>
    public const string GroupPrefix = "volume-operation:";

    /// <summary>The task starts only when no other container has its mounts.</summary>
    [Id(0)]
    public bool IsExclusive { get; init; }

    [Id(1)]
    public HelperHooks? Hooks { get; init; }

    /// <summary>Set if the task takes a stream. See <see cref="HashOf"/>.</summary>
    [Id(2)]
    public string? TokenHash { get; init; }

    /// <summary>Set if the task opens streams to another agent.</summary>
    [Id(3)]
    public HelperPeer? Peer { get; init; }

    /// <summary>Images use the volumes. A team's helper then runs in the team's user namespace, where it can read and set owners.</summary>
    [Id(4)]
    public bool KeepsOwners { get; init; }

    public static string NewToken() => RandomNumberGenerator.GetHexString(64, lowercase: true);

    public static string HashOf(string token) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(token)));
}

/// <summary>Shell commands that run inside a copy, before the helper starts and after it has ended.</summary>
[GenerateSerializer, Immutable, Alias("mesos.HelperHooks")]
internal sealed record HelperHooks([property: Id(0)] string TaskId, [property: Id(1)] string? Before, [property: Id(2)] string? After);

/// <param name="Address">The other agent, as <c>IP:PORT</c>.</param>
/// <param name="Token">What its task waits for.</param>
[GenerateSerializer, Immutable, Alias("mesos.HelperPeer")]
internal sealed record HelperPeer([property: Id(0)] string Address, [property: Id(1)] string Token);
