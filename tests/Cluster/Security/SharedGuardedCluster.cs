using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>One <see cref="GuardedCluster"/> for the classes that end their frameworks and leave every principal able to log in.</summary>
[CollectionDefinition(Name)]
public sealed class SharedGuardedCluster : ICollectionFixture<GuardedCluster>
{
    public const string Name = "a guarded cluster";
}
