using MesosOrleans.Protocol;

namespace MesosOrleans.Partitions;

/// <summary>
/// What a framework knew when it asked the registrar whether a slave is unreachable. The answer counts only if none of this has changed,
/// because a newer session or subscription may bring tasks that were launched after the outage.
/// </summary>
public readonly record struct OutageQuery(SlaveId Slave, long SlaveSession, long Subscription);
