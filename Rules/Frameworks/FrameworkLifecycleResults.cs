namespace MesosOrleans.Frameworks;

public enum ReportReadiness
{
    Ready,

    /// <summary>Read the stored state again, because another activation may have registered the framework.</summary>
    ReloadState,

    /// <summary>Answer Busy: a restored backup may lack the framework, and its tasks run on while its scheduler may return.</summary>
    AwaitScheduler,
}

public enum ReportResult
{
    Taken,

    /// <summary>The slave has dealt with another activation, so this one ends and the slave repeats the report.</summary>
    Superseded,
    Ended,

    /// <summary>The allocator still has the ended framework, and would make offers to it for ever unless it is told again.</summary>
    EndedButOffered,

    /// <summary>The slave lists another principal's tasks under this ID, and must isolate them.</summary>
    Foreign,
}

public enum RefusalResult
{
    SlaveLost,

    /// <summary>The slave has seen a newer epoch, so another activation serves the framework and this one ends.</summary>
    Superseded,
}

/// <param name="Refusal">Why the scheduler may never subscribe, or null if it may.</param>
/// <param name="AsksAllSlaves">Neither this activation nor the scheduler need know all tasks, so any slave may have some.</param>
/// <param name="ReplacesScheduler">Another scheduler has the current session, and must be told that the framework failed over.</param>
public readonly record struct SubscribePlan(string? Refusal, bool AsksAllSlaves, bool ReplacesScheduler);

/// <param name="Cost">Tokens to take from the framework's rate limit.</param>
/// <param name="ConcernsAllocator">The allocator needs a new report.</param>
public readonly record struct CallResult(int Cost, bool ConcernsAllocator);
