using System.Collections.Concurrent;
using MesosOrleans.Authorization;
using MesosOrleans.Routing;
using MesosOrleans.Services;
using MesosOrleans.Silo.Security;
using MesosOrleans.Silo.Services;

namespace MesosOrleans.Silo.Problems;

/// <summary>Gathers the facts for <see cref="LatentProblems"/>.</summary>
internal sealed partial class LatentFactsReader(
    IGrainFactory grains, SecretStore secrets, RoleGrantStore grants, ServiceAccess access, TimeProvider time,
    ILogger<LatentFactsReader> log, Authentication.IUserDirectory? users = null)
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(6);

    /// <summary>A reading that has waited in vain for another part reports the outage already, and must not take twice as long.</summary>
    private static readonly TimeSpan OutageTimeout = TimeSpan.FromSeconds(2);

    /// <param name="facts">The services and jobs that the reader may see.</param>
    /// <param name="isWhole">False if they are only one service or job.</param>
    /// <param name="shows">Whether the reader may see a further service.</param>
    public async Task<ProblemFacts> AddTo(ProblemFacts facts, bool isWhole, Func<TaskTemplate, bool> shows)
    {
        var services = facts.Services.Services.Select(one => one.Definition).ToList();
        var isOutage = facts.Unread.Count > 0;
        var timeout = isOutage ? OutageTimeout : ReadTimeout;
        ConcurrentQueue<(string, string)> late = [];
        var failing = OrEmpty("the services' clients", ReadFailingClients(services), timeout, late);
        var known = OrEmpty("used services", isWhole ? Task.FromResult(services) : ReadUsed(facts, shows), timeout, late);
        var errors = OrEmpty("grants and secrets", ReadLaunchErrors(services, facts), timeout, late);
        await Task.WhenAll(failing, known, errors);
        return facts with
        {
            Unread = isOutage ? facts.Unread : [.. late],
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
        var gate = new SubmissionGate(grants, access, grains, users);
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

    private async Task<T> OrEmpty<T>(string part, Task<T> reading, TimeSpan timeout, ConcurrentQueue<(string, string)> late)
        where T : new()
    {
        try
        {
            return await reading.WaitAsync(timeout, time);
        }
        catch (TimeoutException)
        {
            late.Enqueue((part, "the registry or a silo does not answer"));
            return new();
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
