using MesosOrleans.Api;
using MesosOrleans.Tasks;

namespace MesosOrleans.Services;

/// <summary>Chooses the command that adds most to a problem.</summary>
internal static class NextCommands
{
    /// <summary>If the task has printed more than the excerpt, those lines say more than its timeline and its command.</summary>
    public static Problem ForOutput(Problem problem, ProblemFacts facts)
    {
        var isAllShown = problem is { Stderr: null, Stdout: null or { Length: < OutputExcerpt.MaxLines } };
        if (problem is not { Task.Id: var task } || isAllShown) return problem;

        var stream = problem.Stdout is null ? " --stderr" : "";
        return problem with { Next = $"mesos logs --tail=100{stream} {NameOf(task, problem, facts)}" };
    }

    public static Problem ForFile(Problem problem, string file)
    {
        var task = problem.Task!.Id;
        var name = problem.Kind == Problem.JobFailed ? TaskNames.Of(task, task) : TaskNames.ShortId(task);

        // A task chooses the name, which must not become a flag.
        return problem with { Next = $"mesos tail {name} {(file[0] == '-' ? "-- " : "")}{ProblemRules.Quote(file)}" };
    }

    /// <summary>The masters forget ended tasks, but a job keeps its runs, and a service its last failure.</summary>
    private static string NameOf(string task, Problem problem, ProblemFacts facts)
    {
        if (problem.Kind == Problem.JobFailed) return TaskNames.Of(task, task);

        var service = facts.Services.Services.FirstOrDefault(one => one.Definition.Id[1..] == problem.Subject);
        return service?.LastFailure?.Task.CauseId == task ? $"--previous {problem.Subject}" : TaskNames.ShortId(task);
    }
}
