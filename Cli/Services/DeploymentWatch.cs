using MesosOrleans.Api;
using MesosOrleans.Cli.Tasks;
using MesosOrleans.Cli.Transport;

namespace MesosOrleans.Cli.Services;

/// <summary>Follows a deployment and its rollback, prints the copies, and fails unless the services are as they were asked for.</summary>
internal static class DeploymentWatch
{
    /// <summary>
    /// <paramref name="named"/> are the services that the user asked for, changed or not. <paramref name="mustWait"/> overrules
    /// <c>--no-wait</c>, for a deployment that another one follows.
    /// </summary>
    public static async Task Show(ServiceSession session, string id, IEnumerable<string> named, bool mustWait = false)
    {
        if (!mustWait && !session.Values.Get(ServiceSession.Wait))
        {
            session.Print($"deployment {id} has begun\n", $"{{\"deployment\":{(await session.Get($"deployments/{id}")).Text}}}");
            return;
        }

        var (deployment, failure) = await FollowWithRollback(session, id);
        var changed = deployment.Read<DeploymentAnswer>().AffectedServices();
        List<SiloAnswer> services = [];
        foreach (var name in named.Union(changed))
        {
            var found = await session.Find($"services{name}");

            // A repeated command changes nothing, which is no success if the first one's deployment failed.
            if (!changed.Contains(name) && found?.Read<ServiceAnswer>() is { LastDeployment: { } last } current
                && last.State != "succeeded" && !ServiceText.IsComplete(current))
            {
                failure ??= (await FollowWithRollback(session, last.Id)).Failure;
                found = await session.Find($"services{name}");
            }

            if (found is { } service)
            {
                services.Add(await ReportAddresses(session, service));
            }
        }

        session.Print(
            ServiceText.Copies(services.Select(one => one.Read<ServiceAnswer>())),
            $"{{\"deployment\":{deployment.Text},\"services\":[{string.Join(',', services.Select(one => one.Text))}]}}");
        if (failure is not null)
        {
            throw new CliException(failure);
        }
    }

    /// <summary>Waits some seconds for the routers, so that a script can use the address at once.</summary>
    private static async Task<SiloAnswer> ReportAddresses(ServiceSession session, SiloAnswer answer)
    {
        const int MaxPolls = 50;
        var service = answer.Read<ServiceAnswer>();
        for (var poll = 0; poll < MaxPolls && service.Addresses?.Any(address => address.Pending) == true; poll++)
        {
            await session.Pause();
            service = (answer = await session.Get($"services{service.Id}")).Read<ServiceAnswer>();
        }

        foreach (var address in service.Addresses ?? []) ServiceSession.Report($"{Listings.Shown.Service(service.Id)} is at {address}");
        return answer;
    }

    private static async Task<(SiloAnswer Deployment, string? Failure)> FollowWithRollback(ServiceSession session, string id)
    {
        var answer = await Follow(session, id);
        var deployment = answer.Read<DeploymentAnswer>();
        var outcome = $"deployment {ServiceText.Outcome(deployment)}";
        if (deployment.State is "succeeded" or "running")
        {
            if (deployment.AffectedServices() is not [] || deployment.Jobs is not null)
            {
                ServiceSession.Report(outcome);
            }

            return (answer, null);
        }

        if (deployment.RevertedBy is not { } rollback)
        {
            return (answer, outcome);
        }

        ServiceSession.Report($"rolling back: {deployment.Message}");
        return (answer, $"{outcome}\nthe rollback {ServiceText.Outcome((await Follow(session, rollback)).Read<DeploymentAnswer>())}");
    }

    private static async Task<SiloAnswer> Follow(ServiceSession session, string id)
    {
        const int PollsPerDiagnosis = 10, MaxDiagnosed = 5;
        for (var (log, polls) = (new ProgressLog(session), 1); ; await session.Pause(), polls++)
        {
            var answer = await session.Get($"deployments/{id}");
            var deployment = answer.Read<DeploymentAnswer>();
            var unfinished = deployment.State == "failed" ? deployment.AffectedServices()
                : (deployment.Progress ?? []).Where(one => polls % PollsPerDiagnosis == 0 && one.Healthy < one.Wanted)
                    .Select(one => one.Id);
            foreach (var service in unfinished.Take(MaxDiagnosed)) await session.ReportProblems("service", service);
            var jobs = deployment.Jobs ?? [];
            foreach (var job in jobs.Where(one => one.State == "failed")) await ReportFailure(session, job);
            if (deployment.State != "running" || deployment.AwaitsPromotion is true)
            {
                if (deployment.Jobs is not null) await log.Show([.. ServiceText.JobProgress(deployment)], [], WaitQuery.ForJob);
                return answer;
            }

            var waiting = (deployment.Progress ?? []).Where(one => one.Waiting > 0).Select(one => one.Id);
            var waitingJobs = jobs.Where(one => one.State == "waiting").Select(one => one.Id).ToList();
            await log.Show(
                [.. ServiceText.Progress(deployment), .. ServiceText.JobProgress(deployment)], [.. waiting, .. waitingJobs],
                name => waitingJobs.Contains(name) ? WaitQuery.ForJob(name) : WaitQuery.ForService(name));
        }
    }

    private static async Task ReportFailure(ServiceSession session, DeploymentJobAnswer job)
    {
        await session.ReportProblems("job", job.Id);
        if (job.TaskId is { } task) ServiceSession.Report($"job {job.Id}: 'mesos logs {task}' shows all of its output");
    }
}
