using System.Collections.Immutable;
using MesosOrleans.Registrar;

namespace MesosOrleans.Services.Jobs;

/// <summary>Remembers the jobs that have given way, so that their teams learn where they went. A busy role erases only its own.</summary>
internal sealed class ExpiredJobs(IStoredRecords stored)
{
    public const int Capacity = 1000;

    /// <summary>By role and name, so another team that takes the name erases nothing.</summary>
    public static readonly RecordKind<ExpiredJob> Kind = new("job-expired");

    private readonly Dictionary<string, ExpiredJob> _jobs = stored.All(Kind).ToDictionary();

    public ImmutableArray<ExpiredJob> Read(string? id) => [.. _jobs.Values.Where(job => id is null || job.Id == id).OrderBy(job => job.At)];

    public void Add(ExpiredJob job, Turn turn)
    {
        var key = KeyOf(job.Id, job.Owner.Role);
        _jobs[key] = job;
        turn.Put(Kind, key, job);
        if (_jobs.Count <= Capacity) return;

        var ofBusiest = _jobs.Values.GroupBy(one => one.Owner.Role).MaxBy(role => role.Count())!;
        var oldest = ofBusiest.MinBy(one => (one.HadResults, one.At))!;
        Forget(oldest.Id, oldest.Owner.Role, turn);
    }

    public void Forget(string id, string role, Turn turn)
    {
        if (_jobs.Count > 0 && _jobs.Remove(KeyOf(id, role))) turn.Delete(Kind, KeyOf(id, role));
    }

    private static string KeyOf(string id, string role) => $"{id} {role}";
}
