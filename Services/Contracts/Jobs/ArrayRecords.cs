using System.Collections.Immutable;

namespace MesosOrleans.Services.Jobs;

/// <summary>How far an array has come. The indices that none of the counts has are waiting, or never ran if the run has ended.</summary>
[GenerateSerializer, Immutable, Alias("mesos.ArrayCounts")]
internal sealed record ArrayCounts
{
    [Id(0)]
    public int Total { get; init; }

    [Id(1)]
    public int Running { get; init; }

    [Id(2)]
    public int Succeeded { get; init; }

    [Id(3)]
    public int Failed { get; init; }

    [Id(4)]
    public int Stopped { get; init; }

    /// <summary>Some index could start now. It is set in answers, and not stored.</summary>
    [Id(5)]
    public bool NeedsRoom { get; init; }

    public int Waiting => Total - Running - Succeeded - Failed - Stopped;
}

/// <summary>What all indices of one run share. It is written when the run begins, ends early, or is retried.</summary>
[GenerateSerializer, Immutable, Alias("mesos.ArrayRecord")]
internal sealed record ArrayRecord(
    [property: Id(0)] string JobId,
    [property: Id(1)] long RunId,
    [property: Id(2)] string Indices,
    [property: Id(3)] TaskTemplate Task,
    [property: Id(4)] int Round)
{
    /// <summary>If this is set, the stored record has no task, and that of this one of the <see cref="JobDefinitions"/> counts.</summary>
    [Id(5)]
    public long? DefinitionNumber { get; init; }

    /// <summary>How many indices were left without an outcome when the run ended. They hold no room until a retry.</summary>
    [Id(6)]
    public int Released { get; init; }

    /// <summary>The outcomes of rounds before this one are of another command.</summary>
    [Id(7)]
    public int CmdSinceRound { get; init; }
}

/// <summary>How the last attempt of one index ended.</summary>
[GenerateSerializer, Immutable, Alias("mesos.IndexOutcome")]
internal readonly record struct IndexOutcome
{
    [Id(0)]
    public int Index { get; init; }

    [Id(1)]
    public JobRunState State { get; init; }

    /// <inheritdoc cref="JobRun.Round"/>
    [Id(2)]
    public int Round { get; init; }

    [Id(3)]
    public int Launches { get; init; }

    [Id(4)]
    public int Attempts { get; init; }

    [Id(5)]
    public float Seconds { get; init; }

    [Id(6)]
    public bool IsUnknown { get; init; }

    /// <summary>The outcomes of a page share these objects, so each is stored once.</summary>
    [Id(7)]
    public IndexPlace? Place { get; init; }

    [Id(8)]
    public string? Message { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.IndexPlace")]
internal sealed record IndexPlace(
    [property: Id(0)] string AgentId, [property: Id(1)] string? Host, [property: Id(2)] string? FrameworkId);

[GenerateSerializer, Immutable, Alias("mesos.OutcomePage")]
internal sealed record OutcomePage([property: Id(0)] ImmutableArray<IndexOutcome> Outcomes);

/// <summary>One line of a batch. Its number is its index.</summary>
[GenerateSerializer, Immutable, Alias("mesos.JobLine")]
internal sealed record JobLine([property: Id(0)] int Number, [property: Id(1)] string Text);

[GenerateSerializer, Immutable, Alias("mesos.JobLinePage")]
internal sealed record JobLinePage([property: Id(0)] ImmutableArray<JobLine> Lines);

/// <summary>Asks for the indices of a run from one on, in all states or in one.</summary>
[GenerateSerializer, Immutable, Alias("mesos.IndexQuery")]
internal sealed record IndexQuery(
    [property: Id(0)] string JobId,
    [property: Id(1)] long RunId,
    [property: Id(2)] int From,
    [property: Id(3)] int Limit,
    [property: Id(4)] JobRunState? State);

/// <summary>Each index as a run of its own, with its line if the job has lines.</summary>
[GenerateSerializer, Immutable, Alias("mesos.IndexView")]
internal sealed record IndexView([property: Id(0)] JobRun Run, [property: Id(1)] double? Seconds, [property: Id(2)] string? Line)
{
    /// <summary>The index had ended before a retry changed the run's command.</summary>
    [Id(3)]
    public bool HadOtherCmd { get; init; }
}

/// <summary><c>Next</c> is where the next page begins, or null after the last. <c>Cmd</c> is the command of this run.</summary>
[GenerateSerializer, Immutable, Alias("mesos.IndexPage")]
internal sealed record IndexPage(
    [property: Id(0)] ImmutableArray<IndexView> Indices, [property: Id(1)] int? Next, [property: Id(2)] string? Cmd);
