using MesosOrleans.Api;
using MesosOrleans.Authentication;
using MesosOrleans.Machines;
using MesosOrleans.Slaves;

namespace MesosOrleans.Services;

/// <summary>Decides what needs attention. <c>mesos status</c>, the web UI and the metrics all show this one list.</summary>
internal static class ProblemRules
{
    private static readonly TimeSpan HoardedAfter = TimeSpan.FromSeconds(30), BlockedAfter = DrainPolicy.PlacementTimeout * 1.5;
    private static readonly TimeSpan ExpiryWarning = TimeSpan.FromDays(14);

    public static Problem[] Of(ProblemFacts facts) =>
    [
        .. new WorkProblems(facts).All().Concat(OfMachines(facts)).Concat(OfAgents(facts)).Concat(OfMasters(facts))
            .Concat(OfMounts(facts)).Concat(ClockProblems.Of(facts)).Concat(UnnamedUserProblems.Of(facts)).Concat(UpgradeProblems.Of(facts))
            .Concat(ExpiredJobProblems.Of(facts))
            .OrderBy(one => Array.IndexOf(Problem.Kinds, one.Kind)),
    ];

    /// <summary>The masters have started anew, and know nothing yet about this agent or its tasks.</summary>
    public static bool IsAwaited(SlaveView agent) => agent is { Connected: false, RegisteredAt: null, UnreachableSince: null };

    public static string Absence(SlaveView agent) =>
        agent.UnreachableSince is { } since ? $"has been unreachable since {since:u}" : "is disconnected";

    /// <summary>People paste the next command, and an agent or a framework chooses its own name.</summary>
    public static string Quote(string word) => word.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_' or ':')
        ? word
        : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static IEnumerable<Problem> OfMachines(ProblemFacts facts)
    {
        foreach (var machine in facts.Machines.Machines)
        {
            var (name, next) = (machine.Name, $"mesos machines {Quote(machine.Name)}");
            var errors = machine.Observations.Where(one => one.Level == ObservationLevel.Error)
                .Select(one => $"{one.Monitor}: {one.Message}").ToList();
            var detail = machine.Detail ?? machine.Reason ?? "its tasks have not ended";
            if (errors.Count > 0 || machine is { State: MachineState.Sick } or { State: MachineState.Failed, Owner: OutageOwner.Repair })
                yield return new(
                    Problem.MachineSick, name, $"machine {name} is sick", string.Join("; ", errors.DefaultIfEmpty(detail)), next);
            if (machine is { State: MachineState.Failed, Owner: not OutageOwner.Repair })
                yield return new(Problem.DrainBlocked, name, $"the maintenance of {name} has failed", detail, next);
            if (machine.State is MachineState.Draining or MachineState.Waiting && facts.Now - machine.Since > BlockedAfter)
                yield return new(
                    Problem.DrainBlocked, name, $"the drain of {name} is blocked", Blockers(facts, machine) ?? detail,
                    $"mesos drain --dry_run {Quote(name)}");
        }

        var drained = facts.Machines.Machines.Where(one => one.State == MachineState.Drained).Select(one => one.Name).ToList();
        var all = facts.Agents.Select(agent => agent.Info.Hostname).Distinct().Count();
        if (drained is [var first, ..] && all > 0 && drained.Count * 2 >= all)
        {
            yield return new(
                Problem.MachinesOut, "machines", $"{drained.Count} of {all} machines are drained",
                $"no work starts on {string.Join(", ", drained.Take(5))}", $"mesos undrain {Quote(first)}");
        }
    }

    private static IEnumerable<Problem> OfMounts(ProblemFacts facts) =>
        from machine in facts.Machines.Machines
        from seen in machine.Observations
        where seen is { Monitor: AgentConditions.MountsMonitor, Level: ObservationLevel.Warning }
        select new Problem(
            Problem.MachineSick, machine.Name, $"an external volume on {machine.Name} has a dead mount",
            $"{seen.Message}. Repair the storage or its plugin, and restart the tasks that have the volume",
            $"mesos volumes claims --agent={Quote(machine.Name)}");

    private static string? Blockers(ProblemFacts facts, MachineView machine)
    {
        var copies =
            from service in facts.Services.Services
            where machine.State == MachineState.Draining && !service.Definition.EveryAgent
            from copy in service.Tasks
            where (machine.CordonedAgents is [] ? machine.Agents : machine.CordonedAgents).Contains(copy.AgentId)
            select $"{service.Definition.Id[1..]}#{copy.Index} cannot leave: "
                + (facts.WhyWaiting(service.Definition.Id) ?? ReasonOf(service));
        return copies.FirstOrDefault();

        static string ReasonOf(ServiceStatus service) => service.MovesWithVolumes
            ? "its volume has not moved yet; see 'mesos volumes operations'"
            : "too few other copies are ready";
    }

    private static IEnumerable<Problem> OfAgents(ProblemFacts facts)
    {
        // An agent is not missed if it has returned under a new ID, or if maintenance has taken it out.
        var present = facts.Agents.Where(one => one.Connected).Select(one => (one.Info.Hostname, one.Info.Port)).ToHashSet();
        var expected = facts.Machines.Machines.Where(one => one.State is MachineState.Drained or MachineState.Acting or MachineState.Down)
            .SelectMany(one => one.CordonedAgents is [] ? one.Agents : one.CordonedAgents).ToHashSet();
        var missing = facts.Agents.Where(one => !present.Contains((one.Info.Hostname, one.Info.Port)))
            .Where(one => !expected.Contains($"{one.Info.Id}")).ToLookup(IsAwaited);
        foreach (var agent in missing[false])
        {
            var (host, id) = (agent.Info.Hostname, agent.Info.Id!.Value.Value);
            yield return new(
                Problem.MachineLost, host, $"the agent on {host} is lost", $"it {Absence(agent)}", $"mesos describe agent {Quote(id)}");
        }

        if (missing[true].Select(one => one.Info.Hostname).ToList() is [_, ..] hosts)
        {
            yield return new(
                Problem.Unknown, "agents", $"{hosts.Count} of {facts.Agents.Count} agents have not returned since a silo restarted",
                $"the masters cannot tell what runs on {string.Join(", ", hosts.Take(5))}", "mesos agents");
        }

        var held = facts.Agents.Where(agent => facts.Now - agent.OfferedSince > HoardedAfter)
            .SelectMany(agent => agent.OfferedShares.Select(share => share.Holder.FrameworkId).Distinct()).CountBy(id => id);
        foreach (var (id, agents) in held)
        {
            if (facts.OfferHolders.GetValueOrDefault(id) is not { } holder || WorkOwner.IsShared(holder)) continue;
            yield return new(
                Problem.OffersHoarded, holder.Name,
                $"framework {holder.Name} holds the free resources of {agents} of {facts.Agents.Count} agents",
                "it neither uses nor declines its offers; a shorter --offer_timeout takes them back", "mesos offers");
        }
    }

    private static IEnumerable<Problem> OfMasters(ProblemFacts facts)
    {
        if (facts.Log is (var hasQuorum, [_, ..] faults))
        {
            var summary = hasQuorum ? "the replicated log is degraded" : "the replicated log has no quorum";
            yield return new(Problem.LogDegraded, "log", summary, string.Join("; ", faults), "mesos log status");
        }

        if (facts.Unread is [var (_, reason), ..])
        {
            var parts = string.Join(", ", facts.Unread.Select(one => one.Part).Order(StringComparer.Ordinal));
            yield return new(Problem.Unknown, "masters", $"the masters cannot tell the state of {parts}", reason, "mesos doctor");
        }

        // A short-lived certificate is overdue only when its renewal has failed.
        foreach (var (name, expires, _) in facts.Certificates.Where(
            one => one.Expires - facts.Now < new[] { ExpiryWarning, one.Lifetime / 4 }.Min()))
        {
            var summary = $"the certificate of {name} {(expires < facts.Now ? "has expired" : "expires soon")}";
            yield return new(Problem.CertificateExpiring, name, summary, $"it was not renewed, and ends at {expires:u}", "mesos doctor");
        }
    }
}
