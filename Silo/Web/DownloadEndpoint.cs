using System.Net;
using MesosOrleans.Authentication;
using MesosOrleans.Http;
using MesosOrleans.Pages;
using MesosOrleans.Protocol;
using MesosOrleans.Silo.Cluster;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Silo.Web.Feeds;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Web;

/// <summary><c>/ui/download</c>: a file of a sandbox, through the silo.</summary>
internal static class DownloadEndpoint
{
    /// <summary>Long enough for a reading of a large cluster.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    public static IEndpointConventionBuilder MapDownload(this IEndpointRouteBuilder app) =>
        app.MapGet("/ui/download", Answer).WithAccess(HttpAccess.Read);

    /// <summary>The address of a file.</summary>
    public static string AddressOf(TaskSummary task, string within) =>
        $"/ui/download?framework={Uri.EscapeDataString(task.FrameworkId.Value)}&task={Uri.EscapeDataString(task.TaskId.Value)}&path={Uri.EscapeDataString(within)}";

    private static async Task<IResult> Answer(
        HttpContext http, ClusterFeed cluster, ClusterModels models, AgentFiles files, string framework, string task, string path)
    {
        using var watch = cluster.Watch(static () => { });
        await cluster.Fresh(Patience);
        var model = models.Latest;
        var row = model?.Task(framework, task);
        var found = row?.Task ?? await FindRun(http, framework, task);
        if (model is null || found is null || SandboxPath.Clean(path) is not { } within)
        {
            return TypedResults.Text($"There is no task {framework}/{task} with a file '{path}'.\n", statusCode: StatusCodes.Status404NotFound);
        }

        var owner = row is null ? null : model.Framework(framework)!.Info;
        if (owner is not null && ActionAuthorization.ViewOf(http).Rights.HiddenBy(owner, WorkOwner.Of(owner, found)) is { } action)
        {
            return TypedResults.Text($"--acls restricts {action} for this task.\n", statusCode: StatusCodes.Status403Forbidden);
        }

        if (model.Slave(found.SlaveId.Value) is not { } slave)
        {
            return TypedResults.Text($"Agent {found.SlaveId} has left the cluster, so its files are unavailable.\n",
                statusCode: StatusCodes.Status404NotFound);
        }

        try
        {
            var reader = http.User.Identity?.Name;
            var answer = await files.Download(slave.View.Info, reader, SandboxPath.Of(found, within), http.RequestAborted);
            http.Response.RegisterForDispose(answer);
            // Never as a page: a task may have written anything.
            return TypedResults.Stream(await answer.Content.ReadAsStreamAsync(http.RequestAborted), "application/octet-stream", SandboxPath.NameOf(within));
        }
        catch (IOException problem)
        {
            return TypedResults.Text(ResourceText.Sentence(problem.Message) + "\n", statusCode: problem switch
            {
                FileNotFoundException => StatusCodes.Status404NotFound,
                { InnerException: HttpRequestException { StatusCode: HttpStatusCode.Forbidden } } => StatusCodes.Status403Forbidden,
                _ => StatusCodes.Status502BadGateway,
            });
        }
    }

    private static async Task<TaskSummary?> FindRun(HttpContext http, string framework, string task)
    {
        if (Tasks.TaskNames.Parse(task) is not { IsRun: true }) return null;

        var feed = http.RequestServices.GetRequiredService<JobsFeed>();
        using var watch = feed.Watch(static () => { });
        await feed.Fresh(Patience);
        if (feed.Current.Value is not { } all) return null;

        var access = http.RequestServices.GetRequiredService<Services.ServiceAccess>();
        var shown = all.Jobs.RemoveAll(job => !access.Shows(http.Principal(), job.Definition.Task));
        return ForgottenRun.Find(all with { Jobs = shown }, framework, task);
    }
}
