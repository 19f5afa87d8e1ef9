using System.Collections.Immutable;
using MesosOrleans.Registrar;

namespace MesosOrleans.Services.Jobs;

/// <summary>Remembers the jobs that have given way, so that their teams learn where they went. A busy role erases only its own.</summary>
internal sealed class ExpiredJobs(IStoredRecords stored)
{
    public const int Capacity = 1000;

    /// <summary>By the job's name.</summary>
    public static readonly RecordKind<ExpiredJob> Kind = new("job-expired");

    private readonly Dictionary<string, ExpiredJob> _jobs = stored.All(Kind).ToDictionary();

    public ImmutableArray<ExpiredJob> Read(string? id) => [.. _jobs.Values.Where(job => id is null || job.Id == id).OrderBy(job => job.At)];

    public void Add(ExpiredJob job, Turn turn)
    {
        _jobs[job.Id] = job;
        turn.Put(Kind, job.Id, job);
        if (_jobs.Count <= Capacity) return;

        var ofBusiest = _jobs.Values.GroupBy(one => one.Owner.Role).MaxBy(role => role.Count())!;
        Forget(ofBusiest.MinBy(one => (one.HadResults, one.At))!.Id, turn);
    }

    public void Forget(string id, Turn turn)
    {
        if (_jobs.Remove(id)) turn.Delete(Kind, id);
    }
}
