namespace MesosOrleans.Services.Jobs;

/// <summary>A failed run that the job's webhook has yet to hear of. It is stored in the write that ends the run.</summary>
[GenerateSerializer, Immutable, Alias("mesos.FailureNotice")]
internal sealed record FailureNotice(
    [property: Id(0)] long RunId, [property: Id(1)] DateTimeOffset FailedAt, [property: Id(2)] string? Message)
{
    /// <summary>The calls that have failed.</summary>
    [Id(3)]
    public int Attempts { get; init; }

    /// <summary>The runs that failed after this one while no further notice could wait.</summary>
    [Id(4)]
    public long LaterFailures { get; init; }
}
