namespace MesosOrleans.Links;

/// <summary>Why an agent looks for a new link.</summary>
internal sealed record LinkGoal(string Reason)
{
    /// <summary>The address of the link that is to be replaced.</summary>
    public Uri? Last { get; init; }

    /// <summary>If set, the present way still works. The agent tries each of these once, and stays where it is if none takes it.</summary>
    public Uri[]? OptionalTargets { get; init; }

    /// <summary>Says whether the old link has recovered meanwhile.</summary>
    public Func<bool> IsObsolete { get; init; } = () => false;

    /// <summary>A credential that is refused at the start is wrong. Later, its rotation may be under way.</summary>
    public bool IsFirst { get; init; }
}
