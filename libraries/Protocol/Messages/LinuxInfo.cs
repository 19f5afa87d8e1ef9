using System.Collections.Immutable;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

// Custom executors and other containerizer programs receive these messages. The built-in containerizers implement few of them.
[GenerateSerializer, Immutable, Alias("mesos.LinuxInfo"), Message]
internal sealed record LinuxInfo
{
    [Id(1)]
    public CapabilityInfo? CapabilityInfo { get; init; }

    [Id(2)]
    public CapabilityInfo? BoundingCapabilities { get; init; }

    [Id(3)]
    public CapabilityInfo? EffectiveCapabilities { get; init; }

    [Id(4)]
    public bool? SharePidNamespace { get; init; }

    [Id(5)]
    public SeccompInfo? Seccomp { get; init; }

    [Id(6)]
    public IpcMode? IpcMode { get; init; }

    [Id(7)]
    public uint? ShmSize { get; init; }

    [Id(8)]
    public bool? ShareCgroups { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.SeccompInfo"), Message]
internal sealed record SeccompInfo
{
    [Id(1)]
    public string? ProfileName { get; init; }

    [Id(2)]
    public bool? Unconfined { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.TTYInfo"), Message]
internal sealed record TtyInfo
{
    [Id(1)]
    public TtyWindowSize? WindowSize { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.TTYInfo.WindowSize"), Message]
internal sealed record TtyWindowSize
{
    [Id(1)]
    public required uint Rows { get; init; }

    [Id(2)]
    public required uint Columns { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.CapabilityInfo"), Message]
internal sealed record CapabilityInfo
{
    [Id(1)]
    public ImmutableArray<LinuxCapability> Capabilities { get; init; } = [];
}

[WireEnum]
internal enum IpcMode
{
    Unknown = 0,
    Private = 1,
    ShareParent = 2,
}

[WireEnum]
internal enum LinuxCapability
{
    Unknown = 0,
    Chown = 1000,
    DacOverride = 1001,
    DacReadSearch = 1002,
    Fowner = 1003,
    Fsetid = 1004,
    Kill = 1005,
    Setgid = 1006,
    Setuid = 1007,
    Setpcap = 1008,
    LinuxImmutable = 1009,
    NetBindService = 1010,
    NetBroadcast = 1011,
    NetAdmin = 1012,
    NetRaw = 1013,
    IpcLock = 1014,
    IpcOwner = 1015,
    SysModule = 1016,
    SysRawio = 1017,
    SysChroot = 1018,
    SysPtrace = 1019,
    SysPacct = 1020,
    SysAdmin = 1021,
    SysBoot = 1022,
    SysNice = 1023,
    SysResource = 1024,
    SysTime = 1025,
    SysTtyConfig = 1026,
    Mknod = 1027,
    Lease = 1028,
    AuditWrite = 1029,
    AuditControl = 1030,
    Setfcap = 1031,
    MacOverride = 1032,
    MacAdmin = 1033,
    Syslog = 1034,
    WakeAlarm = 1035,
    BlockSuspend = 1036,
    AuditRead = 1037,
    Perfmon = 1038,
    Bpf = 1039,
    CheckpointRestore = 1040,
}
