using MesosOrleans.Protocol;

namespace MesosOrleans.Http.Later;

/// <summary>An executor and the slave that runs it.</summary>
public sealed record PlacedExecutor(SlaveId Slave, ExecutorInfo Info);
