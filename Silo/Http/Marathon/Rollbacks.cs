using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;

namespace MesosOrleans.Silo.Http.Marathon;

/// <summary>Builds the changes that roll back a service or undo an ended deployment, for the API and the web UI.</summary>
/// <param name="scheduler">The service scheduler.</param>
/// <param name="shows">Whether the caller may see a version.</param>
internal sealed class Rollbacks(IServicesGrain scheduler, Func<ServiceDefinition, bool> shows)
{
    /// <summary>The service goes to its previous settings, and so do the others that its file has changed.</summary>
    /// <exception cref="MarathonException">There is nothing to go back to.</exception>
    public async Task<ServiceChange> OfService(ServiceStatus service)
    {
        var current = service.Definition;
        var history = await scheduler.Deployments(current.Id);
        if (DeploymentUndo.WasRolledBackWithAnother(current, history)) return new();

        var versions = await VersionsOf(current.Id);
        var proven = ServiceRollback.Proven(service, versions, history);
        var target = ServiceRollback.Previous(current, proven)
            ?? throw new MarathonException(409, $"Service '{current.Id}' has no earlier configuration to go back to");
        List<ServiceEdit> edits = [AppUpdate.Edit(current, target)];
        var origin = DeploymentUndo.SharedOrigin(current, versions, history);
        foreach (var action in origin?.Actions ?? [])
        {
            if (action.ServiceId == current.Id || action.Type != DeploymentActionType.Restart) continue;
            if (await EditOf(origin!, action, keepsScale: true) is { } edit) edits.Add(edit);
        }

        return new() { Edits = [.. edits], RolledBackFor = current.Id };
    }

    /// <summary>The service whose rollback undoes the last change of a group's settings.</summary>
    /// <exception cref="MarathonException">That change was a rollback itself.</exception>
    public async Task<string> LatestOf(string group, IEnumerable<ServiceStatus> members)
    {
        List<(string Id, DateTimeOffset Since)> changes = [];
        foreach (var current in members.Select(member => member.Definition))
        {
            var versions = await VersionsOf(current.Id);
            var since = ServiceRollback.SettingsSince(current, versions);
            if (versions.Exists(one => one.Version < since)) changes.Add((current.Id, since));
        }

        if (changes is []) throw new MarathonException(409, $"No service of the group '{group}' has an earlier configuration");

        var latest = changes.MaxBy(change => change.Since);
        var origin = (await scheduler.Deployments(latest.Id)).FirstOrDefault(one => one.Version == latest.Since);
        return origin is null or { Reverts: null, RolledBackFor: null }
            ? latest.Id
            : throw new MarathonException(409, $"The group '{group}' has gone back already; name a service and a version to go further");
    }

    /// <exception cref="MarathonException">The deployment cannot be undone as a whole.</exception>
    public async Task<ServiceChange> OfEnded(Deployment deployment)
    {
        if (deployment.RevertedBy is { } undoing) throw Refuse($"deployment {undoing} has undone it already");

        List<ServiceEdit> edits = [];
        foreach (var action in deployment.Actions.Where(DeploymentUndo.HasEarlierVersion))
        {
            edits.Add(await EditOf(deployment, action, keepsScale: false) ?? throw Refuse(
                $"{action.ServiceId} has changed since, or no earlier version of it has run; use 'mesos service rollback --to'"));
        }

        return edits is []
            ? throw Refuse("it has only created or deleted services; use 'mesos service stop' or 'mesos service run'")
            : new() { Edits = [.. edits], RolledBackFor = ServiceIds.Root };

        MarathonException Refuse(string reason) => new(409, $"Deployment {deployment.Id} cannot be undone: {reason}");
    }

    private async Task<ServiceEdit?> EditOf(Deployment deployment, DeploymentAction action, bool keepsScale)
    {
        if ((await scheduler.Read(action.ServiceId)).Services is not [var service] || !shows(service.Definition)) return null;
        if (DeploymentUndo.TargetOf(deployment, action, service, await VersionsOf(action.ServiceId)) is not { } target) return null;

        var current = service.Definition;
        return keepsScale ? AppUpdate.GoBack(current, target) : AppUpdate.Edit(current, target);
    }

    private async Task<List<ServiceDefinition>> VersionsOf(string id) => [.. (await scheduler.Versions(id)).Where(shows)];
}
