using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Checkpoints;

/// <summary>One record of a task's stream (rule 13.3): an update, or the UUID of one that was acknowledged.</summary>
internal readonly record struct UpdateRecord(StatusUpdate? Update, Guid? Acknowledged);
