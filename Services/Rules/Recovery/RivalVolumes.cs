using MesosOrleans.Protocol;
using MesosOrleans.Tasks;

namespace MesosOrleans.Services;

/// <summary>
/// Decides between volumes that have one copy's number, as a restore of the cluster can leave them. A mark rules a volume out, and so does
/// a successor that runs. Without such evidence the number is disputed: nothing runs on either volume until a person chooses, because
/// each write to the wrong one would make the choice lose data (invariant 11).
/// </summary>
internal sealed class RivalVolumes(ServiceTable table, OrphanVolumes orphans, CopyRules copies, IServiceAccess access)
{
    /// <summary>Why a copy that the service should have must wait for a person, or null.</summary>
    public static string? Describe(ServiceState service)
    {
        if (service.Disputed.Count == 0 || service.Definition.Instances == 0) return null;

        var wanted = service.Disputed.Where(number => service.Definition.EveryAgent || service.Numbers.Contains(number));
        if (wanted.Order().ToList() is not [var first, ..]) return null;

        var volumes = ClaimantsOf(service, first).OrderBy(CreationOf).Select(copy =>
            $"{string.Join(" with ", copy.Task.VolumeIds)} on {copy.Task.Host} (made at {CreationOf(copy):u})");
        return $"copy {first} waits for a person, because each of these volumes may have its newest data: {string.Join(" and ", volumes)}. "
            + "Choose one with 'mesos volumes keep ID', which leaves the other as a replaced volume, or remove the unwanted one with "
            + "'mesos volumes destroy ID'";
    }

    /// <summary>The copies with this number whose volumes no mark rules out.</summary>
    public static List<CopyState> ClaimantsOf(ServiceState service, int number) =>
    [
        .. service.Copies.Where(copy => copy.Number == number && copy.HasVolumes)
            .Where(copy => copy.Record is { IsWiped: false, IsSuperseded: false }),
    ];

    /// <summary>Takes the volumes that have lost from the service, and stops what uses disputed ones.</summary>
    public void Settle(ServiceState service)
    {
        HashSet<int> disputed = [];
        var byNumber = service.Copies.Where(copy => copy.HasVolumes && !copy.Record.IsWiped).ToLookup(copy => copy.Number);
        foreach (var rivals in byNumber.Where(rivals => rivals.Count() > 1))
        {
            if (!TrySettle(service, rivals)) disputed.Add(rivals.Key);
        }

        var hasChanged = !service.Disputed.SetEquals(disputed);
        service.Disputed = disputed;
        if (disputed.Count > 0 || hasChanged) FollowWithMounters(service);
        table.Turn.Revive |= hasChanged;
    }

    /// <summary>A person chooses the volumes of this task or instance. Their rivals stay, and are marked as replaced.</summary>
    public ServiceResult Keep(string id, string? principal)
    {
        var chosen = table.FindTask(id) ?? table.Copies.GetValueOrDefault(id);
        if (chosen is null or { Service.Record.IsDeleted: true } || !access.Shows(principal, chosen.Service.Definition.Task))
        {
            return Refusals.Of(ServiceRefusal.NotFound, $"No copy has a volume of '{id}'; 'mesos status' names those to choose from");
        }

        var claimants = ClaimantsOf(chosen.Service, chosen.Number);
        var owners = claimants.Select(copy => copy.Definition.Task).Append(chosen.Service.Definition.Task);
        var denials = owners.Select(task => access.RefusalForStored(principal, task, hasVolumes: true));
        if (denials.FirstOrDefault(one => one is not null) is { } denial)
        {
            return Refusals.Of(ServiceRefusal.Forbidden, denial);
        }

        var name = $"{chosen.Service.Id[1..]}#{chosen.Number}";
        if (!chosen.Service.Disputed.Contains(chosen.Number) || !claimants.Remove(chosen))
        {
            return Refusals.Of(ServiceRefusal.Stale, $"{name} does not wait for a choice between this volume and another");
        }

        if (claimants.Find(copy => !IsAway(copy)) is { } stopping)
        {
            return Refusals.Of(ServiceRefusal.Stale, $"The task of {name} on {stopping.Task.Host} has not ended yet. Try again.");
        }

        foreach (var rival in claimants)
        {
            if (!rival.HasEnded) table.Turn.Kill(rival.Task, reason: null);
            orphans.Replace(rival);
        }

        return new() { Tasks = [chosen.Task] };
    }

    private static bool IsAway(CopyState copy) => copy.HasEnded || copy.Task.State == TaskState.Unreachable;

    private static bool IsServing(CopyState copy) => copy.IsLive && copy.IsConfirmed && !IsAway(copy);

    private static DateTimeOffset CreationOf(CopyState copy) => TaskIds.CreatedAt(copy.Task.InstanceId);

    /// <summary>
    /// The youngest volume, if its task runs and the others have had none since. The cluster must have a record of each of those, or the
    /// youngest may be an empty one that was made while they were out of sight.
    /// </summary>
    private static CopyState? FindSuccessor(List<CopyState> claimants)
    {
        var youngest = claimants.MaxBy(CreationOf)!;
        if (!youngest.IsLive || IsAway(youngest)) return null;

        return claimants.TrueForAll(copy => copy == youngest || HasMadeWay(copy)) ? youngest : null;

        bool HasMadeWay(CopyState older) =>
            !IsServing(older) && !older.Record.Resources.IsEmpty && older.Task.StagedAt < youngest.Task.StagedAt;
    }

    /// <summary>On every agent, a copy's data belongs to its machine, and two machines can have got one number.</summary>
    private static bool HaveOnePlace(ServiceState service, List<CopyState> claimants) =>
        service.Definition.EveryAgent ? claimants.CountBy(copy => copy.Task.AgentId).Any(agent => agent.Value > 1) : claimants.Count > 1;

    private bool TrySettle(ServiceState service, IGrouping<int, CopyState> rivals)
    {
        var claimants = ClaimantsOf(service, rivals.Key);
        if (!HaveOnePlace(service, claimants))
        {
            var best = rivals.MaxBy(copy => (IsServing(copy), !copy.Record.IsSuperseded, copy.Task.StagedAt));
            Dismiss(rivals.Where(copy => copy != best));
            return true;
        }

        var successor = FindSuccessor(claimants);
        Stop(claimants.Where(copy => copy != successor), "because another volume may have newer data");
        Dismiss(successor is null ? rivals.Except(claimants) : rivals.Where(copy => copy != successor));
        return successor is not null;
    }

    private void Dismiss(IEnumerable<CopyState> losers) =>
        losers.Where(IsAway).ToList().ForEach(copy => orphans.Abandon(copy, isSuperseded: true));

    private void Stop(IEnumerable<CopyState> users, string reason)
    {
        foreach (var copy in users.Where(copy => copy.IsLive).ToList())
        {
            copy.StopReason = $"by the scheduler, {reason}";
            copies.Stop(copy);
        }
    }

    /// <summary>The services that mount a shared volume wait with its holder, and go on with it.</summary>
    private void FollowWithMounters(ServiceState holder)
    {
        if (!GroupVolumes.IsHolder(holder.Definition)) return;

        foreach (var neighbour in table.ServicesIn(Definitions.ServiceIds.Parent(holder.Id)).Where(Mounts).ToList())
        {
            var service = table.Services[neighbour.Id];
            if (holder.Disputed.Count > 0) Stop(service.Copies, $"because two volumes may have the newest data of {holder.Id[1..]}");
            table.Touch(service);
        }

        bool Mounts(ServiceDefinition service) => GroupVolumes.HoldersOf(Work.Of(service)).Contains(holder.Id);
    }
}
