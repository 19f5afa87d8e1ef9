using MesosOrleans.Api;

namespace MesosOrleans.Cli.Services;

/// <summary>Lets a person's corrected file replace its failing deployment. A script still needs <c>--force</c>.</summary>
internal static class Corrections
{
    /// <param name="session">The command.</param>
    /// <param name="locks">The deployments that are in the way.</param>
    /// <param name="changes">What the file would do.</param>
    public static async Task<bool> MayReplace(ServiceSession session, IEnumerable<IdAnswer> locks, ServiceDifference[] changes)
    {
        var inFile = changes.Where(change => change.IsJob is null).Select(change => change.Id).ToHashSet();
        foreach (var id in locks.Select(one => one.Id))
        {
            var deployment = await session.Read<DeploymentAnswer>($"deployments/{id}");

            // Cancelling would take the deadline and the rollback from services that the file does not name.
            if (!inFile.IsSupersetOf(deployment.AffectedServices())) return false;
            if (deployment.State == "running" && !await IsFailing(session, deployment)) return false;
        }

        return true;
    }

    private static async Task<bool> IsFailing(ServiceSession session, DeploymentAnswer deployment)
    {
        foreach (var service in deployment.CurrentActions.Select(action => action.App ?? action.Pod!))
        {
            var problems = await session.ProblemsOf("service", service);
            if (problems.Any(one => one.Kind is Problem.ServiceShort or Problem.UpdateFailing or Problem.CrashLoop)) return true;
        }

        return false;
    }
}
