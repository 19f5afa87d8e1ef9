namespace MesosOrleans.Audit;

/// <summary>One attempt to change something. It holds names and IDs, and never a command, a value or the text of a refusal.</summary>
[GenerateSerializer, Immutable, Alias("mesos.AuditEntry")]
internal sealed record AuditEntry
{
    public const string Accepted = "accepted", Refused = "refused", Unknown = "unknown";

    /// <summary>Makes it safe to send the entry again.</summary>
    [Id(0)]
    public Guid Id { get; init; }

    /// <summary>The place in the trail. The silos' clocks may disagree about the order.</summary>
    [Id(1)]
    public long Number { get; init; }

    [Id(2)]
    public DateTimeOffset At { get; init; }

    /// <summary>Null where no login is needed.</summary>
    [Id(3)]
    public string? Principal { get; init; }

    /// <summary>The caller's address, or the way by which the request came.</summary>
    [Id(4)]
    public required string Source { get; init; }

    [Id(5)]
    public required string Action { get; init; }

    /// <summary>What the request named besides its path.</summary>
    [Id(6)]
    public string Target { get; init; } = "";

    [Id(7)]
    public required string Result { get; init; }

    /// <summary>Whose share of the trail the entry uses, if the silos have not verified the principal themselves.</summary>
    [Id(8)]
    public string? Account { get; init; }

    public string Owner() => Account ?? Principal ?? "";
}
