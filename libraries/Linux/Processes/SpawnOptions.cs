namespace MesosOrleans.Linux;

/// <summary>How <see cref="ProcessSpawner"/> sets up a child.</summary>
internal readonly ref struct SpawnOptions
{
    /// <summary>Stands in <see cref="Descriptors"/> for /dev/null.</summary>
    public const int NullDevice = int.MinValue;

    /// <summary>These become the child's descriptors 0, 1, 2 and so on. It inherits the others unless they close on exec.</summary>
    public ReadOnlySpan<int> Descriptors { get; init; }

    /// <summary>The child's working directory, or null for this process's.</summary>
    public string? Directory { get; init; }

    /// <summary>A terminal that becomes the child's standard input and its controlling terminal.</summary>
    public string? Terminal { get; init; }

    /// <summary>Whether a program without a slash is looked up in the PATH of this process.</summary>
    public bool SearchesPath { get; init; }

    /// <summary>Whether the child's effective user and group become the real ones of this process.</summary>
    public bool ResetsIds { get; init; }

    public ReadOnlySpan<int> BlockedSignals { get; init; }
}
