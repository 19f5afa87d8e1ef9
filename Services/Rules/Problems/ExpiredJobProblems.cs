using MesosOrleans.Api;

namespace MesosOrleans.Services;

/// <summary>Tells a team that failures or results have given way to new work, since nobody may have seen them.</summary>
internal static class ExpiredJobProblems
{
    private static readonly TimeSpan ShownFor = TimeSpan.FromDays(1);

    public static IEnumerable<Problem> Of(ProblemFacts facts)
    {
        var recent = facts.ExpiredJobs.Where(job => job.HadResults && facts.Now - job.At < ShownFor);
        foreach (var ofRole in recent.GroupBy(job => job.Owner.Role))
        {
            var latest = ofRole.Last();
            var others = ofRole.Count() - 1;
            var summary = $"job {latest.Id} was removed with its results" + (others > 0 ? $", and so were {others} more" : "");
            yield return new(Problem.JobFailed, latest.Id, summary, latest.Explain(), "mesos job list");
        }
    }
}
