namespace MesosOrleans.Services.Jobs;

/// <summary>What is left of a finished job that has given way to new work.</summary>
/// <param name="Id">The job's name.</param>
/// <param name="Owner">Who may see this.</param>
/// <param name="At">When it was removed.</param>
/// <param name="LastState">How its last run had ended.</param>
/// <param name="HadResults">It had a failure that nobody may have seen, or results that nobody may have collected.</param>
[GenerateSerializer, Immutable, Alias("mesos.ExpiredJob")]
internal sealed record ExpiredJob(
    [property: Id(0)] string Id,
    [property: Id(1)] StoredOwner Owner,
    [property: Id(2)] DateTimeOffset At,
    [property: Id(3)] JobRunState LastState,
    [property: Id(4)] bool HadResults)
{
    public string Explain() =>
        $"it had ended as '{LastState.ToString().ToLowerInvariant()}', and gave way to new work at {At:u}, because the storage was full";
}
