using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Deployment;

/// <summary>Ordinary tests that compile a program take turns, so that two compilers do not starve the clusters of other tests.</summary>
[CollectionDefinition(Name)]
public sealed class CompilingTests
{
    public const string Name = "tests that compile";
}
