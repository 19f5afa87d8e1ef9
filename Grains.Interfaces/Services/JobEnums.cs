namespace MesosOrleans.Services.Jobs;

// These belong to Services/Contracts. They have no alias, so released silos know them by the name of this assembly.

internal enum JobAction
{
    Put,
    Delete,
    StartRun,
    StopRun,
    RetryRun,
    AddLines,
}

internal enum JobRunState
{
    Waiting,
    Starting,
    Running,
    Unreachable,
    Stopping,
    Succeeded,
    Failed,
    Stopped,
    Skipped,
    Missed,
}

/// <summary>What happens when a run is due while another is active.</summary>
internal enum OverlapPolicy
{
    Forbid,
    Allow,
    Replace,
}

/// <summary>What happens when the latest due run is past its starting deadline.</summary>
internal enum MissedRunPolicy
{
    Skip,
    Run,
}
