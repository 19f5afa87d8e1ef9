namespace MesosOrleans.Services;

/// <summary>
/// The settings of a service that apply to its running copies, so that a change of them replaces none. The scheduler compares and
/// stores this record whole.
/// </summary>
[GenerateSerializer, Immutable, Alias("mesos.LiveSettings")]
internal sealed record LiveSettings
{
    public static readonly LiveSettings Default = new();

    /// <summary>What the API keeps in order to answer it back.</summary>
    [Id(0)]
    public string? Verbatim { get; init; }

    [Id(1)]
    public BackupPolicy? Backup { get; init; }

    /// <summary>A drain moves each copy together with its volumes, and does not stop it to wait.</summary>
    [Id(2)]
    public bool MovesOnDrain { get; init; }

    /// <summary>Higher work gets room first.</summary>
    [Id(3)]
    public int Priority { get; init; }

    /// <summary>Work of a higher priority may stop its tasks to get room.</summary>
    [Id(4)]
    public bool IsPreemptible { get; init; }

    /// <summary>The user has named the very deadline that is the default, so it stays when the default changes.</summary>
    [Id(5)]
    public bool NamesDefaultDeadline { get; init; }
}
