namespace MesosOrleans.Protocol;

/// <summary>What the cluster has assigned to the Unix user of a team. The agent walls in every process of that user.</summary>
/// <param name="User">The Unix user's name.</param>
/// <param name="FirstId">The start of its 65,536 user and group IDs, which are the same on every machine.</param>
/// <param name="IsOfCluster">No machine needs an account of this name, because the user's number is <paramref name="FirstId"/>.</param>
[GenerateSerializer, Immutable, Alias("mesos.TeamIdentity")]
internal sealed record TeamIdentity([property: Id(0)] string User, [property: Id(1)] uint FirstId, [property: Id(2)] bool IsOfCluster);
