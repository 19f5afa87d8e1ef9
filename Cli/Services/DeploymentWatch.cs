using System.Text.Json;
using MesosOrleans.Cli.Tasks;

namespace MesosOrleans.Cli.Services;

/// <summary>Follows a deployment and its rollback, prints the copies, and fails unless the services are as they were asked for.</summary>
internal static class DeploymentWatch
{
    /// <summary><paramref name="named"/> are the services that the user asked for, changed or not.</summary>
    public static async Task Show(ServiceSession session, string id, IEnumerable<string> named)
    {
        if (!session.Values.Get(ServiceSession.Wait))
        {
            session.Print($"deployment {id} has begun\n", $"{{\"deployment\":{await session.Get($"deployments/{id}")}}}");
            return;
        }

        var (deployment, failure) = await FollowWithRollback(session, id);
        string[] changed = [.. deployment.Items("affectedApps").Select(app => app.ToString())];
        List<JsonElement> services = [];
        foreach (var name in named.Union(changed))
        {
            var found = await session.Find($"services{name}");

            // A repeated command changes nothing, which is no success if the first one's deployment failed.
            if (!changed.Contains(name) && found?.Field("lastDeployment") is { } last
                && last.Text("state") != "succeeded" && !ServiceText.IsComplete(found.Value))
            {
                failure ??= (await FollowWithRollback(session, last.Cell("id"))).Failure;
                found = await session.Find($"services{name}");
            }

            if (found is { } service)
            {
                services.Add(service);
            }
        }

        session.Print(ServiceText.Copies(services), $"{{\"deployment\":{deployment},\"services\":[{string.Join(',', services)}]}}");
        if (failure is not null)
        {
            throw new CliException(failure);
        }
    }

    private static async Task<(JsonElement Deployment, string? Failure)> FollowWithRollback(ServiceSession session, string id)
    {
        var deployment = await Follow(session, id);
        var outcome = $"deployment {ServiceText.Outcome(deployment)}";
        if (deployment.Text("state") is "succeeded" or "running")
        {
            if (deployment.Items("affectedApps") is not [])
            {
                ServiceSession.Report(outcome);
            }

            return (deployment, null);
        }

        if (deployment.Text("revertedBy") is not { } rollback)
        {
            return (deployment, outcome);
        }

        ServiceSession.Report($"rolling back: {deployment.Text("message")}");
        return (deployment, $"{outcome}\nthe rollback {ServiceText.Outcome(await Follow(session, rollback))}");
    }

    private static async Task<JsonElement> Follow(ServiceSession session, string id)
    {
        for (var log = new ProgressLog(session); ; await session.Pause())
        {
            var deployment = await session.Get($"deployments/{id}");
            if (deployment.Text("state") != "running" || deployment.Is("awaitsPromotion"))
            {
                return deployment;
            }

            var waiting = deployment.Items("progress").Where(one => one.Count("waiting") > 0).Select(one => one.Cell("id"));
            await log.Show([.. ServiceText.Progress(deployment)], [.. waiting], WaitQuery.ForService);
        }
    }
}
