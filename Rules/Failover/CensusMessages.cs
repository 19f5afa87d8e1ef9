using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Failover;

public enum CensusState
{
    /// <summary>The agent has not confirmed its session, so the slave may have more frameworks than it names.</summary>
    Pending,
    Confirmed,

    /// <summary>Every framework must ask this slave itself: it is removed or unreachable, or its silo may not know the census.</summary>
    AskDirectly,
}

/// <summary>A slave's answer to the census: the frameworks with tasks, executors, offers or operations on it.</summary>
[GenerateSerializer, Immutable, Alias("mesos.CensusAnswer")]
public sealed record CensusAnswer([property: Id(0)] CensusState State, [property: Id(1)] ImmutableArray<FrameworkId> Frameworks)
{
    public static readonly CensusAnswer Pending = new(CensusState.Pending, []);

    public static readonly CensusAnswer AskDirectly = new(CensusState.AskDirectly, []);
}

/// <summary>How many slaves a framework has read of its search. A cursor that the census does not know starts a new search.</summary>
[GenerateSerializer, Immutable, Alias("mesos.CensusCursor")]
public readonly record struct CensusCursor([property: Id(0)] Guid Search, [property: Id(1)] int Count);

/// <summary>The slaves that a framework must ask for its tasks. After a complete page there are no others.</summary>
[GenerateSerializer, Immutable, Alias("mesos.CensusPage")]
public sealed record CensusPage(
    [property: Id(0)] CensusCursor Next, [property: Id(1)] ImmutableArray<SlaveId> Slaves, [property: Id(2)] bool IsComplete);
