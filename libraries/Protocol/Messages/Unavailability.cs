using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>The time in which a machine is planned to be out of service (mesos.v1.Unavailability).</summary>
/// <param name="Start">Since 1970.</param>
[GenerateSerializer, Immutable, Alias("mesos.Unavailability"), Message]
public sealed record Unavailability([property: Id(1)] TimeInfo Start)
{
    /// <summary>Null means for ever.</summary>
    [Id(2)]
    public TimeInfo? Duration { get; init; }

    /// <summary>The start as a date.</summary>
    public DateTimeOffset StartsAt => DateTimeOffset.UnixEpoch + DurationInfo.Of(Start.Nanoseconds);

    /// <summary>The end as a date, or null if there is none.</summary>
    public DateTimeOffset? EndsAt => Duration is null ? null : StartsAt + DurationInfo.Of(Duration.Nanoseconds);

    internal static Unavailability Of(DateTimeOffset start, TimeSpan? duration) =>
        new(new TimeInfo(DurationInfo.Nanoseconds(start - DateTimeOffset.UnixEpoch)))
        {
            Duration = duration is { } length ? new TimeInfo(DurationInfo.Nanoseconds(length)) : null,
        };
}

/// <summary>A time or duration. Tools expect a schedule back as they sent it, and .NET's types would round it to 100 ns.</summary>
/// <param name="Nanoseconds">The exact value.</param>
[GenerateSerializer, Immutable, Alias("mesos.TimeInfo"), Message]
public sealed record TimeInfo([property: Id(1)] long Nanoseconds);

/// <summary>Names a machine by host name, IP address or both (mesos.v1.MachineID). A missing field matches any value.</summary>
[GenerateSerializer, Immutable, Alias("mesos.MachineId"), Message]
public sealed record MachineId
{
    /// <summary>Compared without letter case.</summary>
    [Id(1)]
    public string? Hostname { get; init; }

    /// <summary>The address that the machine's agents advertise.</summary>
    [Id(2)]
    public string? Ip { get; init; }

    /// <summary>Equal for two IDs that name the same machine. It is stored as the key of a registry record.</summary>
    internal string Key => $"{Hostname?.ToLowerInvariant()}/{Ip}";

    /// <summary>The host name, the address, or both.</summary>
    public override string ToString() =>
        string.IsNullOrEmpty(Ip) ? Hostname ?? "" : string.IsNullOrEmpty(Hostname) ? Ip : $"{Hostname} ({Ip})";

    internal static MachineId Of(SlaveInfo agent) => new() { Hostname = agent.Hostname, Ip = agent.Ip };

    /// <summary>The keys of all IDs that match an agent with this ID, the most specific first.</summary>
    internal string[] MatchingKeys() => Ip is null ? [Key] : [Key, (this with { Ip = null }).Key, (this with { Hostname = null }).Key];
}
