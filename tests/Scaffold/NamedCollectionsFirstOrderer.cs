using Xunit.Sdk;
using Xunit.v3;

namespace MesosOrleans.Tests;

/// <summary>
/// Starts the collections that have a <c>[CollectionDefinition]</c> before the single classes. The tests of a collection run one after
/// another, so a long one that starts late keeps the suite running while the other processors idle. A class that takes minutes gets
/// a definition of its own for this reason. <c>Directory.Build.targets</c> applies the orderer to every suite.
/// </summary>
public sealed class NamedCollectionsFirstOrderer : ITestCollectionOrderer
{
    public IReadOnlyCollection<TTestCollection> OrderTestCollections<TTestCollection>(IReadOnlyCollection<TTestCollection> testCollections)
        where TTestCollection : ITestCollection
    {
        var shuffled = DefaultTestCollectionOrderer.Instance.OrderTestCollections(testCollections);
        return [.. shuffled.OrderByDescending(collection => collection is IXunitTestCollection { CollectionDefinition: not null })];
    }
}
