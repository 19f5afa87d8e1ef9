namespace MesosOrleans.Machines;

/// <summary>Finds machines on which tasks fail that work elsewhere. Such a machine is always free, so it attracts all the work.</summary>
internal static class FailingMachines
{
    public const string Monitor = "task-failures";

    /// <summary>One framework, service or job alone must not be able to make a machine look sick.</summary>
    public const int MinWorkloads = 2, MinFailures = 3;

    public static Dictionary<string, Observation> Find(MachineTable table, TimeSpan lifetime)
    {
        var outcomes = table.Survey.Agents.SelectMany(agent => agent.Outcomes, (agent, outcome) => (Machine: agent.Machine(), Of: outcome))
            .ToList();
        var failing = outcomes.FindAll(one => one.Of.Failures >= MinFailures
            && TimeOf(one.Of) > table.Now - lifetime && TimeOf(one.Of) > table[one.Machine].ForgivenAt);
        var failsOn = failing.ToLookup(one => one.Of.Workload(), one => one.Machine);
        var worksOn = outcomes.Where(one => one.Of.Failures == 0).ToLookup(one => one.Of.Workload(), one => one.Machine);
        // A workload that fails on most machines is broken itself.
        var witnesses = failsOn.Where(bad => worksOn[bad.Key].Except(bad).Count() >= bad.Distinct().Count()).Select(bad => bad.Key)
            .ToHashSet();

        // A team can make its own tasks fail, so its word alone must not take a machine from the others (invariant 12).
        var needed = Variety(outcomes.Select(one => one.Of));
        return failing.Where(one => witnesses.Contains(one.Of.Workload())).DistinctBy(one => (one.Machine, one.Of.Workload()))
            .GroupBy(one => one.Machine, one => one.Of).Where(machine => machine.Count() >= MinWorkloads && Variety(machine) == needed)
            .ToDictionary(machine => machine.Key, machine => new Observation
            {
                Monitor = Monitor,
                Level = ObservationLevel.Error,
                Message = $"{machine.Sum(one => one.Failures)} tasks of {machine.Count()} workloads failed here, but work elsewhere",
                At = machine.Max(TimeOf),
                ExpiresAt = machine.Max(TimeOf) + lifetime,
            });
    }

    private static (bool HasSeveralRoles, bool HasSeveralUsers) Variety(IEnumerable<FrameworkOutcome> outcomes) =>
        (outcomes.DistinctBy(one => one.Team).Count() > 1, outcomes.Select(one => one.User).OfType<string>().Distinct().Count() > 1);

    private static DateTimeOffset TimeOf(FrameworkOutcome outcome) => outcome.FailedAt ?? default;
}
