using MesosOrleans.Api;
using MesosOrleans.Cli.Listings;

namespace MesosOrleans.Cli.Services;

/// <summary>Says what a rollback leaves as it is.</summary>
internal static class RollbackLimits
{
    /// <param name="before">The service before its rollback.</param>
    /// <param name="rollback">The deployment that the rollback has begun.</param>
    public static IEnumerable<string> Of(ServiceAnswer before, DeploymentAnswer rollback)
    {
        var changed = before.LastDeployment is { Reverts: null } last ? last.AffectedServices() : [];
        if (changed.Except(rollback.AffectedServices()).Except([before.Id]).Select(Shown.Service).ToList() is [_, ..] others)
        {
            yield return $"the last deployment has also changed {string.Join(", ", others)}; roll each back by its name";
        }

        foreach (var secret in before.Tasks.SelectMany(task => task.OldSecrets ?? []).Distinct())
        {
            yield return $"the secret {secret} has changed, and a rollback does not restore it. Each copy that starts gets the new value; "
                + $"if that is the fault, give the former one to 'mesos secret set {secret}'";
        }
    }
}
