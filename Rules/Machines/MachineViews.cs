namespace MesosOrleans.Machines;

/// <summary>Combines the records with the survey, for people and tools.</summary>
internal sealed class MachineViews(MachineTable table, MachineSettings settings, IReadOnlyDictionary<string, string> notes)
{
    private readonly MachineBudget _budget = new(table, settings);

    public MachinesView All(bool brief) => new()
    {
        Machines =
        [
            .. table.Records.Where(record => brief ? record.Outage is not null || record.Error() is not null : table.Knows(record.Name))
                .Select(record => record.Name).Union(brief ? _budget.Out : table.Fleet).Order(StringComparer.Ordinal).Select(Of),
        ],
        Rolls = table.State.Rolls,
        MachinesOut = _budget.Out.Count,
        MaxMachinesOut = _budget.Limit,
        Repair = settings.Repair,
    };

    private MachineView Of(string name)
    {
        var (record, agents, orders) = (table[name], table.Survey.ByMachine[name], table.Survey.Orders);
        var cordoned = agents.Where(agent => orders.Drains.ContainsKey(agent.Id()))
            .Union(record.Outage is { IsOut: true } ? table.AgentsOf(name, record.Outage) : []);
        var reported = Observations.Reported(table, name, settings.ObservationLifetime);
        var isAway = agents.Any(agent => agent.Presence == AgentPresence.Unreachable) && !agents.Any(agent => agent.IsConnected());
        var view = new MachineView
        {
            Name = name,
            Since = record.History.LastOrDefault()?.At,
            Detail = notes.GetValueOrDefault(name) ?? (isAway ? "its agent is unreachable, so its tasks are unknown" : null),
            IsOut = _budget.Out.Contains(name),
            Agents = [.. agents.Select(agent => agent.Id().Value).Order(StringComparer.Ordinal)],
            CordonedAgents = [.. cordoned.Select(agent => agent.Id().Value).Order(StringComparer.Ordinal)],
            Tasks = agents.Sum(agent => agent.TaskCount),
            Actions =
                [.. agents.SelectMany(one => one.Report?.Actions ?? []).Union(table.Survey.SiloActions).Order(StringComparer.Ordinal)],
            Observations = [.. record.Observations.UnionBy(reported, seen => seen.Monitor)],
            History = record.History,
        };
        var (state, reason) = table.Survey.MesosState(name);
        if (state == MachineState.Down || (state != MachineState.Up && record.Outage is null))
        {
            return view with { State = state, Owner = OutageOwner.Operator, Reason = reason };
        }

        if (record.Outage is { } outage)
        {
            return view with
            {
                State = outage.State,
                Owner = outage.Owner,
                By = outage.By,
                Reason = outage.Reason,
                Since = outage.Since,
                Deadline = outage.Deadline,
                Detail = outage.Detail == outage.Reason ? null : outage.Detail,
            };
        }

        return record.Error() is { } error ? view with { State = MachineState.Sick, Reason = error.Describe() } : view;
    }
}
