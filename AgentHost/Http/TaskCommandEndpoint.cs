using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Http;
using MesosOrleans.Protocol;
using MesosOrleans.Web;

namespace MesosOrleans.AgentHost.Http;

/// <summary>Answers one task's command for the web UI. The masters do not keep commands.</summary>
internal static class TaskCommandEndpoint
{
    public const string Route = "/slave(1)/command";

    public static void MapTaskCommand(this IEndpointRouteBuilder app, ExecutorService executors) =>
        app.Map(Route, IResult (HttpRequest request) =>
        {
            if (request.Query["framework_id"] is not [{ } framework] || request.Query["task_id"] is not [{ } task])
            {
                return TypedResults.Text("Give one framework_id and one task_id.\n", statusCode: StatusCodes.Status400BadRequest);
            }

            var rights = AgentView.RightsOf(request.HttpContext);
            return executors.Read(machine => Find(new(machine, rights), new(framework), new(task))) is { } found
                ? JsonResult.Of(new(found.Value, found.Shell, found.Arguments), TaskCommandJson.Default.TaskCommandDocument, jsonp: null)
                : TypedResults.Text($"This agent knows no task {framework}/{task}.\n", statusCode: StatusCodes.Status404NotFound);
        }).WithAccess(HttpAccess.Read)
            .WithHelp(Route, "The command of a task, or else of its executor.", "framework_id=ID and task_id=ID are required.");

    // An ID may be reused, so the live task comes first, and then the one that ended last.
    public static AgentTask? FindTask(AgentView view, FrameworkId framework, TaskId id)
    {
        var owners = view.CompletedFrameworks.Concat(view.Frameworks).Where(one => one.Info.Id == framework).ToList();
        return owners.LastOrDefault()?.Executors.Select(executor => executor.Find(id)).LastOrDefault(one => one is not null) ?? owners
            .SelectMany(one => one.Completed.Concat(one.Executors))
            .SelectMany(executor => executor.Completed)
            .LastOrDefault(one => one.Id == id);
    }

    private static CommandInfo? Find(AgentView view, FrameworkId framework, TaskId id) =>
        FindTask(view, framework, id)?.Info is { } task ? task.Command ?? task.Executor?.Command : null;
}
