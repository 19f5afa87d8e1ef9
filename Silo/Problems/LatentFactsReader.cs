using MesosOrleans.Authorization;
using MesosOrleans.Routing;
using MesosOrleans.Services;
using MesosOrleans.Silo.Security;
using MesosOrleans.Silo.Services;

namespace MesosOrleans.Silo.Problems;

/// <summary>Gathers the facts for <see cref="LatentProblems"/>.</summary>
internal sealed partial class LatentFactsReader(
    IGrainFactory grains, SecretStore secrets, RoleGrantStore grants, ServiceAccess access, TimeProvider time,
    ILogger<LatentFactsReader> log)
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(2);

    /// <param name="facts">The services and jobs that the reader may see.</param>
    /// <param name="isWhole">False if they are only one service or job.</param>
    /// <param name="shows">Whether the reader may see a further service.</param>
    public async Task<ProblemFacts> AddTo(ProblemFacts facts, bool isWhole, Func<TaskTemplate, bool> shows)
    {
        var services = facts.Services.Services.Select(one => one.Definition).ToList();
        var failing = OrEmpty(ReadFailingClients(services));
        var known = OrEmpty(isWhole ? Task.FromResult(services) : ReadUsed(facts, shows));
        var errors = OrEmpty(ReadLaunchErrors(services, facts));
        return facts with
        {
            FailingClients = await failing,
            Suspended = [.. (await known).Where(one => one.Instances == 0).Select(one => one.Id)],
            LaunchErrors = await errors,
            NewerSecrets = copy => secrets.Catalog.NewerThan(copy.SecretVersions)
                .Select(secret => (secret.Name, DateTimeOffset.FromUnixTimeMilliseconds(secret.Version))),
        };
    }

    private async Task<Dictionary<string, FailingClients>> ReadFailingClients(List<ServiceDefinition> services)
    {
        // Another team or a job may use a service that publishes nothing, so any port counts.
        if (services.TrueForAll(one => one.Task.Ports.IsEmpty)) return [];

        return (await grains.Endpoints().ReadFailingClients()).ToDictionary(one => one.Service);
    }

    private async Task<List<ServiceDefinition>> ReadUsed(ProblemFacts facts, Func<TaskTemplate, bool> shows)
    {
        var tasks = facts.Services.Services.Select(one => one.Definition.Task).Concat(facts.Jobs.Select(job => job.Definition.Task));
        var views = await Task.WhenAll(tasks.SelectMany(task => task.Uses).Distinct().Select(id => grains.Services().Read(id)));
        return [.. views.SelectMany(view => view.Services).Select(one => one.Definition).Where(one => shows(one.Task))];
    }

    private async Task<Dictionary<string, string>> ReadLaunchErrors(List<ServiceDefinition> services, ProblemFacts facts)
    {
        var launching = services.FindAll(one => one is { Instances: > 0, IsRecovered: false });
        var gate = new SubmissionGate(grants, access, grains);
        var errors = facts.Agents.Any(agent => agent.Connected)
            ? await gate.Judge(launching.Select(one => (one.Id, one.Task)), facts.Agents)
            : [];
        var withSecrets = launching.FindAll(one => !one.Task.Secrets.IsEmpty);
        var catalog = withSecrets is [] ? secrets.Catalog : await secrets.Refresh();
        foreach (var service in withSecrets)
        {
            if (SecretUse.LaunchError(service.Task, catalog) is { } error) errors[service.Id] = error;
        }

        return errors;
    }

    /// <summary>The other parts of a reading report an outage, and a silo of an earlier release knows nothing of failing clients.</summary>
    private async Task<T> OrEmpty<T>(Task<T> reading)
        where T : new()
    {
        try
        {
            return await reading.WaitAsync(ReadTimeout, time);
        }
        catch (Exception e)
        {
            LogNotRead(log, e);
            return new();
        }
    }

    [LoggerMessage(7490, LogLevel.Debug, "A part of the problems could not be read")]
    private static partial void LogNotRead(ILogger log, Exception reason);
}
