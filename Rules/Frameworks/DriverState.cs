using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace MesosOrleans.Frameworks;

/// <summary>What a silo needs to take over the link to a libmesos scheduler driver, which would never register again by itself.</summary>
/// <param name="Pid">The driver's libprocess address.</param>
/// <param name="Source">The IP address that its registration came from.</param>
/// <param name="MasterPid">The master that it registered with. The driver drops messages that name another sender.</param>
[GenerateSerializer, Immutable, Alias("mesos.DriverState")]
public sealed record DriverState([property: Id(0)] string Pid, [property: Id(1)] string Source, [property: Id(2)] string MasterPid)
{
    /// <summary>Null unless the driver authenticated.</summary>
    [Id(3)]
    public string? Principal { get; init; }

    /// <summary>The driver registered as those before Mesos 0.24 do.</summary>
    [Id(4)]
    public bool IsLegacy { get; init; }

    [Id(5)]
    public bool IsAborted { get; init; }

    /// <summary>May lack a role that was just suppressed, which costs only an offer after a takeover.</summary>
    [Id(6)]
    public string[] SuppressedRoles { get => field ?? []; init; }

    /// <summary>A secret in the PIDs that the driver's offers name, by which an agent knows the driver's messages.</summary>
    [Id(7)]
    public string? MessageKey { get; init; }

    public bool HasKey(string key) => MessageKey is not null
        && CryptographicOperations.FixedTimeEquals(MemoryMarshal.AsBytes(key.AsSpan()), MemoryMarshal.AsBytes(MessageKey.AsSpan()));

    /// <summary>A PID is only a header, so an authenticated driver must also keep its address.</summary>
    public bool IsSender(string pid, string source) => pid == Pid && (Principal is null || source == Source);
}
