using MesosOrleans.Api;

namespace MesosOrleans.Services;

/// <summary>The problems of a service whose copies look well: with its clients, what it uses, a restart or its backups.</summary>
internal sealed class LatentProblems(ProblemFacts facts)
{
    public IEnumerable<Problem> Of(ServiceStatus service)
    {
        if (service.Definition.Instances == 0) return [];

        Problem?[] found =
            [OfClients(service), OfUses(service), OfLaunch(service) ?? OfSecrets(service), OfBackups(service) ?? OfRepository(service)];
        return found.OfType<Problem>();
    }

    private static string NameOf(ServiceStatus service) => service.Definition.Id[1..];

    private Problem? OfClients(ServiceStatus service)
    {
        if (!facts.FailingClients.TryGetValue(service.Definition.Id, out var failing)) return null;
        if (!service.Tasks.Any(copy => WorkProblems.IsReady(service, copy))) return null;

        var name = NameOf(service);
        var copy = service.Tasks.FirstOrDefault(one => one.Id == failing.TaskId);
        return new(
            Problem.ClientsFailing, name, $"{(failing.IsPartial ? "some" : "the")} clients of {name} fail",
            CommonMistakes.OfClients(service, failing), $"mesos describe service {name}", facts.TaskOf(copy));
    }

    private Problem? OfUses(ServiceStatus service)
    {
        if (service.Definition.Task.Uses.FirstOrDefault(facts.Suspended.Contains) is not { } id) return null;

        var name = NameOf(service);
        var used = id[1..];
        return new(
            Problem.UsedServiceDown, name, $"{name} cannot reach {used}", $"it uses {used}, which is scaled to 0 copies",
            $"mesos service scale {used} 1");
    }

    private Problem? OfLaunch(ServiceStatus service)
    {
        if (service.Tasks.IsEmpty || !facts.LaunchErrors.TryGetValue(service.Definition.Id, out var error)) return null;

        var name = NameOf(service);
        return new(Problem.RestartWouldFail, name, $"{name} would not survive a restart", error, $"mesos describe service {name}");
    }

    private Problem? OfBackups(ServiceStatus service)
    {
        if (service.Backups.FirstOrDefault(one => one.Failure is not null || one.OverdueAt <= facts.Now) is not { } backup) return null;

        var name = NameOf(service);
        var copy = $"{name}#{backup.Number}";
        var last = backup.SucceededAt is { } at ? $"The last good backup is of {at:u}." : "No backup has succeeded yet.";
        if (backup.Failure is null)
        {
            return new(Problem.BackupFailing, name, $"the backup of {copy} is overdue", last, $"mesos volumes operations {name}");
        }

        var cause = $"{backup.Failure.TrimEnd('.')}. {last}";
        return new(Problem.BackupFailing, name, $"the backup of {copy} has failed", cause, $"mesos volumes backup {copy}");
    }

    private static Problem? OfRepository(ServiceStatus service)
    {
        if (service.Backups.FirstOrDefault(one => (one.Damage ?? one.Warning) is not null) is not { } backup) return null;

        var name = NameOf(service);
        var copy = $"{name}#{backup.Number}";
        if (backup.Damage is not { } damage)
        {
            return new(
                Problem.BackupFailing, name, $"the backups of {copy} need attention", backup.Warning!, $"mesos volumes operations {name}");
        }

        var cause = $"{damage.TrimEnd('.')}. A new backup sends what is missing. Verify the earlier ones, and forget the damaged.";
        return new(Problem.BackupFailing, name, $"the repository of {copy} has lost data", cause, $"mesos volumes backups {copy}");
    }

    /// <summary>A rollback keeps the copies that have the former value, and each replacement gets the new one.</summary>
    private Problem? OfSecrets(ServiceStatus service)
    {
        var ready = service.Tasks.Where(copy => WorkProblems.IsReady(service, copy)).ToList();
        if (service.DeploymentId is not null || ready is []) return null;

        var name = NameOf(service);
        var role = ProblemRules.Quote(service.Definition.Task.Role);
        foreach (var (secret, setAt) in facts.NewerSecrets(ready[0]))
        {
            if (!ready.TrueForAll(copy => facts.NewerSecrets(copy).Any(one => one.Name == secret))) continue;
            if (FailedSince(service, setAt) is not { } failed) continue;

            return new(
                Problem.RestartWouldFail, name, $"{name} may not survive a restart",
                $"its copies have the former value of the secret {secret}, and no copy has become ready with the new one. "
                    + $"Give the right value to 'mesos secret set {secret} --role={role} --restart'",
                $"mesos describe service {name}", facts.TaskOf(failed));
        }

        return null;
    }

    private static ServiceTask? FailedSince(ServiceStatus service, DateTimeOffset time)
    {
        ServiceTask?[] failed = [service.LastFailure?.Task, service.LastUnhealthy];
        return Array.Find(failed, copy => copy?.StagedAt >= time);
    }
}
