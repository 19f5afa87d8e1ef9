namespace MesosOrleans.Protocol;

internal enum MemberPhase
{
    Waiting,
    Running,

    /// <summary>The task was told to end.</summary>
    Stopping,
    Ended,
}

/// <summary>One task of a group. A task without a <see cref="PodLabels"/> label counts as <see cref="PodRole.Main"/>.</summary>
internal readonly record struct PodMember(PodRole Role, MemberPhase Phase);

/// <summary>Decides which tasks of a group start and stop next. The answers are indices of the members.</summary>
internal static class PodOrder
{
    /// <summary>The next init task alone, or after the last one all other tasks, sidecars first.</summary>
    public static IEnumerable<int> ToStart(IReadOnlyList<PodMember> members, bool isBroken)
    {
        if (isBroken) return [];
        var inits = Indices(members, one => one is { Role: PodRole.Init, Phase: not MemberPhase.Ended }).Take(1).ToArray();
        var due = inits.Length > 0 ? inits : Indices(members, _ => true).OrderBy(index => members[index].Role != PodRole.Sidecar).ToArray();
        return due.Where(index => members[index].Phase == MemberPhase.Waiting);
    }

    /// <summary>A broken group stops as a whole. In any group, the sidecars stop when no other task is left.</summary>
    public static IEnumerable<int> ToStop(IReadOnlyList<PodMember> members, bool isBroken)
    {
        var sidecarsAreNeeded = members.Any(one => one is { Role: not PodRole.Sidecar, Phase: not MemberPhase.Ended });
        return Indices(members, one => one switch
        {
            { Phase: MemberPhase.Waiting } => isBroken,
            { Phase: MemberPhase.Running, Role: PodRole.Sidecar } => !sidecarsAreNeeded,
            { Phase: MemberPhase.Running } => isBroken,
            _ => false,
        });
    }

    private static IEnumerable<int> Indices(IReadOnlyList<PodMember> members, Func<PodMember, bool> condition) =>
        Enumerable.Range(0, members.Count).Where(index => condition(members[index]));
}
