using MesosOrleans.Api;
using MesosOrleans.Cli.Listings;

namespace MesosOrleans.Cli.Services;

/// <summary>Says what a rollback leaves as it is.</summary>
internal static class RollbackLimits
{
    /// <param name="undone">The deployment that is rolled back.</param>
    /// <param name="rollback">The deployment that the rollback has begun.</param>
    public static IEnumerable<string> Left(DeploymentAnswer undone, DeploymentAnswer rollback)
    {
        var left = undone.AffectedServices().Except(rollback.AffectedServices()).Select(Shown.Service).ToList();
        if (left is []) yield break;

        yield return $"deployment {undone.Id} has also changed {string.Join(", ", left)}, which the rollback leaves as it is; "
            + $"'mesos deployments show {undone.Id}' says how";
    }

    /// <param name="before">The services before their rollback.</param>
    public static IEnumerable<string> Secrets(IEnumerable<ServiceAnswer> before)
    {
        foreach (var secret in before.SelectMany(service => service.Tasks).SelectMany(task => task.OldSecrets ?? []).Distinct())
        {
            yield return $"the secret {secret} has changed, and a rollback does not restore it. Each copy that starts gets the new value; "
                + $"if that is the fault, give the former one to 'mesos secret set {secret}'";
        }
    }
}
