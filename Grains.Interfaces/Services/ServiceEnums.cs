namespace MesosOrleans.Services;

// These belong to Services/Contracts. They have no alias, so released silos know them by the name of this assembly.

internal enum DeploymentState
{
    Running,
    Succeeded,
    Failed,
    Cancelled,
}

internal enum DeploymentActionType
{
    Start,
    Scale,
    Restart,
    Stop,
}

internal enum ServiceRefusal
{
    NotFound,
    Exists,
    Stale,
    Locked,
    Invalid,
    Forbidden,
    Unavailable,

    /// <summary>The principal has the right, but the work's role lacks a privilege or a grant.</summary>
    NotGranted,

    /// <summary>The principal's share of a pool has no room now.</summary>
    Full,

    /// <summary>The change would delete backups, and the user has not agreed to that.</summary>
    DeletesBackups,
}

internal enum ProbeProtocol
{
    Http,
    Https,
    Tcp,
    Command,
}

internal enum PersistentVolumeType
{
    Root,
    Path,
    Mount,
}

/// <summary>A copy that becomes ready or is withdrawn also has a <see cref="StatusUpdate"/>.</summary>
internal enum ServiceEventType
{
    DefinitionChanged,
    ServiceTerminated,
    StatusUpdate,
    HealthChanged,
    HealthCheckFailed,
    DeploymentStepStarted,
    DeploymentStepSucceeded,
    DeploymentSucceeded,
    DeploymentFailed,
}

/// <summary>Why an offer does not fit, in Marathon's words.</summary>
internal enum OfferMismatch
{
    UnfulfilledRole,
    UnfulfilledConstraint,
    NoCorrespondingReservationFound,
    AgentMaintenance,
    InsufficientCpus,
    InsufficientMemory,
    InsufficientDisk,
    InsufficientGpus,
    InsufficientPorts,
}

internal enum ConstraintOperator
{
    Unique,
    Cluster,
    Is,
    Like,
    Unlike,
    MaxPer,
    GroupBy,
}
