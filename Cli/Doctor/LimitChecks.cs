using System.Text.Json;
using MesosOrleans.Authentication;
using MesosOrleans.Flags;

namespace MesosOrleans.Cli.Doctor;

/// <summary>Tells whether agents hold tasks without an image to their <c>mem</c> and <c>cpus</c>.</summary>
internal static class LimitChecks
{
    private const string Check = "task limits";
    private const int MaxNames = 3;

    private const string TurnOn = "give each agent --enforce_limits, or the silos of a cluster from 'mesos init' --agents_enforce_limits; "
        + "then restart the agents, whose running tasks go on";

    private const string FindObstacle = "such an agent says why when it starts; it needs root and writable cgroups, "
        + "and no posix/cpu or posix/mem in --isolation";

    /// <summary>Judges agents by the flags in their states. An agent that hides its flags from this user is left out.</summary>
    public static IEnumerable<Finding> OfAgents(IEnumerable<(string Address, JsonElement State)> agents)
    {
        var known = agents.Where(agent => FlagOf(agent.State, IsolationFlags.Isolation) is not null).ToList();
        var lacking = known.FindAll(agent => !Enforces(agent.State));
        if (known.Count > 0 && lacking.Count == 0) yield return new(Check, Verdict.Good, "the agents enforce mem and weigh cpus");
        foreach (var group in lacking.GroupBy(agent => FlagOf(agent.State, IsolationFlags.EnforceLimits) == "true", agent => agent.Address))
        {
            var names = string.Join(", ", group.Order(StringComparer.Ordinal).Take(MaxNames));
            var more = group.Count() > MaxNames ? $" and {group.Count() - MaxNames} more" : "";
            var says = $"tasks without an image can use more than their mem or cpus on {names}{more}";
            yield return new(Check, Verdict.Warning, says, group.Key ? FindObstacle : TurnOn);
        }
    }

    /// <summary>Judges the security folder of a silo or an agent. Returns null if the folder decides, whichever way.</summary>
    public static Finding? OfFolder(SecurityFolder folder)
    {
        var settings = folder.ReadSettings();
        var decides = settings.ContainsKey(JoinFlags.AgentsEnforceLimits.Name) || settings.ContainsKey(IsolationFlags.EnforceLimits.Name)
            || File.Exists(folder.EnforceLimits);
        return decides ? null : new(Check, Verdict.Warning, $"{folder.Root} does not make agents enforce mem and weigh cpus", TurnOn);
    }

    private static bool Enforces(JsonElement state)
    {
        var given = FlagOf(state, IsolationFlags.Isolation)!.Split(',');
        var isolators = given.SelectMany(name => MesosIsolator.Find(name)?.Ours ?? [name]).ToList();
        var containerizers = FlagOf(state, ContainerizerFlags.Containerizers) is { Length: > 0 } list ? list.Split(',') : ["mesos"];
        var runsOnlyImages = isolators.Contains("external") || !containerizers.Contains("mesos");
        return runsOnlyImages || (isolators.Contains("cgroups/cpu") && isolators.Contains("cgroups/mem"));
    }

    private static string? FlagOf(JsonElement state, Flag flag) =>
        state.TryGetProperty("flags", out var flags) && flags.TryGetProperty(flag.Name, out var value) ? value.GetString() : null;
}
