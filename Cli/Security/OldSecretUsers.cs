using MesosOrleans.Api;
using MesosOrleans.Cli.Services;

namespace MesosOrleans.Cli.Security;

/// <summary>Finds the services that a new value of a secret has not reached.</summary>
internal static class OldSecretUsers
{
    public static async IAsyncEnumerable<ServiceAnswer> Of(ServiceSession session, SecretAnswer secret)
    {
        foreach (var id in secret.Services)
        {
            // A deployment may have removed the service since.
            var service = (await session.Find($"services/{ServiceSession.RouteOf(id)}"))?.Read<ServiceAnswer>();
            if (service is not null && HasOldCopy(service, secret)) yield return service;
        }
    }

    private static bool HasOldCopy(ServiceAnswer service, SecretAnswer secret)
    {
        var copies = service.Tasks.Where(copy => copy.Stopping is not true).ToList();
        if (copies.Exists(copy => copy.OldSecrets?.Contains(secret.Name) == true)) return true;

        // A copy that is still starting has not reported its versions.
        return copies.Exists(copy => copy.StartedAt is null && copy.StagedAt < secret.Version);
    }
}
