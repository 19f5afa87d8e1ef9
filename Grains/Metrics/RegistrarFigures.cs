namespace MesosOrleans.Metrics;

/// <summary>What a registrar that serves shows of itself.</summary>
/// <param name="QueuedOperations">That wait for the log.</param>
/// <param name="RegistryBytes">Size of the registry in Mesos's encoding.</param>
/// <param name="Replicas">Of the log.</param>
/// <param name="Answering">Of them, as last looked at.</param>
/// <param name="Whole">Of them: vote, and have learned everything.</param>
public readonly record struct RegistrarFigures(int QueuedOperations, long RegistryBytes, int Replicas, int Answering, int Whole)
{
    public int UnreachableSlaves { get; init; }
}
