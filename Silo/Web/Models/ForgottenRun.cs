using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Pages;

/// <summary>The masters keep few ended tasks. A job's history says enough about a run to find its sandbox.</summary>
internal static class ForgottenRun
{
    public static TaskSummary? Find(JobsModel? jobs, string framework, string task)
    {
        var found =
            from job in jobs?.Jobs ?? []
            from run in job.History
            where run.TaskId == task && run.AgentId is not null && (run.FrameworkId ?? jobs!.FrameworkId) == framework
            select new TaskSummary
            {
                Name = job.Definition.Id,
                TaskId = new(task),
                FrameworkId = new(framework),
                SlaveId = new(run.AgentId!),
                State = StateOf(run),
                Resources = TaskAmounts.Of(job.Definition.Task, []),
            };
        return found.FirstOrDefault();
    }

    private static TaskState StateOf(JobRun run) => run.State switch
    {
        JobRunState.Succeeded => TaskState.Finished,
        JobRunState.Failed => TaskState.Failed,
        _ => TaskState.Killed,
    };
}
