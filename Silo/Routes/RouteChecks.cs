using MesosOrleans.Flags;
using MesosOrleans.Http;
using MesosOrleans.Partitions;
using MesosOrleans.Routing;
using MesosOrleans.Services;
using MesosOrleans.Services.Marathon;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Routes.Acme;
using MesosOrleans.Silo.Security;

namespace MesosOrleans.Silo.Routes;

/// <summary>The checks and reads for routing that need the silo, and not only the scheduler.</summary>
internal static class RouteChecks
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2);

    public static async Task Validate(ApiRequest request, string id, TaskTemplate task, IReadOnlyList<Publication> publish)
    {
        if (task.Uses.Length + publish.Count > 0) DemandSupport(request);
        if (task.NeedsSetup || ExternalVolumeFields.In(task).Any()) DemandSetups(request, id);
        if (publish.Any(one => one.NeedsEdgeFeatures) && !request.Service<PartitionSupport>().HasEdgeFeatures)
            throw new ApiException(409, $"Upgrade all silos for the fields that {id} has in 'publish'");
        if (publish.Any(one => one.UsesAcme) && request.Service<FlagValues>().Get(AcmeFlags.Directory) is null)
            throw MarathonException.Invalid(("/publish", $"{id}: {AcmeCertificates.NoDirectory}"));

        foreach (var name in publish.Where(one => !one.UsesAcme).Select(one => one.TlsSecret).OfType<string>().Distinct())
        {
            if (RouteCertificates.Read(await request.Service<SecretStore>().Refresh(), task.Role, name).Problem is { } problem)
                throw MarathonException.Invalid(("/publish", $"{id}: {problem}"));
        }
    }

    public static void DemandSetups(ApiRequest request, string id)
    {
        if (!request.Service<PartitionSupport>().PreparesTasks)
            throw new ApiException(409, $"Upgrade all silos, because an older one would drop fields of {id}");
    }

    public static void DemandVolumeOperations(ApiRequest request)
    {
        if (!request.Service<PartitionSupport>().PreparesTasks)
            throw new ApiException(409, "Upgrade all silos before you export, back up or move volumes");
    }

    /// <summary>A scheduler of an earlier release would drop the fields without a word.</summary>
    public static void DemandSupport(ApiRequest request)
    {
        if (!request.Service<PartitionSupport>().TakesChosenIds)
            throw new ApiException(409, "Upgrade all silos for 'uses' and 'publish'");
    }

    /// <summary>A service's status must not depend on the endpoints grain, so its definition stands in while that is away.</summary>
    public static async Task<ServiceAddress[]> AddressesOf(this IGrainFactory grains, ServiceDefinition service)
    {
        ServiceAddress[] known = [];
        try
        {
            known = await grains.Endpoints().Addresses(service.Id).WaitAsync(ReadTimeout);
        }
        catch (Exception e) when (ApiEndpoints.IsOutage(e))
        {
            // The addresses then show as pending.
        }

        return known is [] ? [.. service.Publish.Select(one => new ServiceAddress(one.ToString(), [], 0, Pending: true))] : known;
    }
}
