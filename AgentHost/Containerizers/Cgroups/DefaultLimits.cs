using System.Collections.Immutable;
using System.Security.Cryptography;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;

namespace MesosOrleans.AgentHost.Containerizers.Cgroups;

/// <summary>
/// Carries out <c>--enforce_limits</c> by completing the flags, so that the rest of the agent, and whoever reads its flags, sees the
/// isolators that it really has. Disposing removes the agent's own root cgroup if no task is left in it.
/// </summary>
internal sealed class DefaultLimits : IDisposable
{
    /// <summary>The file in the work directory that keeps the name of the root, where the next start finds the running tasks.</summary>
    public const string RootFile = "cgroups_root";

    private const string OwnRootPrefix = "mesos_agent_";

    private static readonly Limit[] Limits =
    [
        new("cpus", "posix/cpu", "cgroups/cpu", CgroupCpuIsolator.Controllers),
        new("mem", "posix/mem", "cgroups/mem", CgroupMemIsolator.Controllers),
    ];

    private DefaultLimits(FlagValues flags, ImmutableArray<string> warnings)
    {
        Flags = flags;
        Warnings = warnings;
    }

    public FlagValues Flags { get; }

    /// <summary>A sentence for each resource that the agent should limit and does not.</summary>
    public ImmutableArray<string> Warnings { get; }

    /// <param name="flags">The agent's flags, which override the cluster.</param>
    /// <param name="workDirectory">The agent holds its lock.</param>
    /// <param name="clusterEnforces">What the silos have told a joined agent.</param>
    public static DefaultLimits Apply(FlagValues flags, string workDirectory, bool clusterEnforces)
    {
        var isWanted = flags.IsGiven(IsolationFlags.EnforceLimits) ? flags.Get(IsolationFlags.EnforceLimits) : clusterEnforces;

        // The other containerizer enforces limits by itself.
        var isOn = isWanted && ContainerizerPlan.Of(flags).HasMesos;
        flags = WithRoot(flags, workDirectory, isOn);
        if (!isOn) return new(flags, []);

        List<string> isolation = flags.IsGiven(IsolationFlags.Isolation) ? [.. flags.Get(IsolationFlags.Isolation)] : [];
        var named = IsolatorSet.NamesOf(isolation);
        List<string> warnings = [];
        foreach (var limit in Limits.Where(one => !named.Contains(one.Enforcing)))
        {
            var obstacle = named.Contains(limit.Measuring) ? $"--isolation names {limit.Measuring}" : FindObstacle(flags, limit);
            if (obstacle is not null) warnings.Add($"tasks without an image can use more than their {limit.Resource}, because {obstacle}");
            if (!named.Contains(limit.Measuring)) isolation.Add(obstacle is null ? limit.Enforcing : limit.Measuring);
        }

        flags = flags.With(IsolationFlags.EnforceLimits, "true").With(IsolationFlags.Isolation, string.Join(',', isolation));
        return new(flags, [.. warnings]);
    }

    public void Dispose()
    {
        var root = Flags.Get(IsolationFlags.CgroupsRoot);
        var hierarchy = HierarchyOf(Flags);
        if (!root.StartsWith(OwnRootPrefix, StringComparison.Ordinal)) return;
        foreach (var top in CgroupStore.NamesIn(hierarchy).Select(name => Path.Combine(hierarchy, name)).Append(hierarchy).ToList())
        {
            var teams = CgroupStore.NamesIn(top).Where(name => name.StartsWith(root + ".", StringComparison.Ordinal)).ToList();
            teams.ForEach(team => CgroupStore.RemoveIfEmpty(Path.Combine(top, team)));

            var cgroup = Path.Combine(top, root);
            if (CgroupStore.NamesIn(cgroup).Any(name => name != CgroupLayout.Launchers)) continue;
            CgroupStore.RemoveIfEmpty(Path.Combine(cgroup, CgroupLayout.Launchers));
            CgroupStore.RemoveIfEmpty(cgroup);
        }
    }

    private static string HierarchyOf(FlagValues flags) => Path.TrimEndingDirectorySeparator(flags.Get(IsolationFlags.CgroupsHierarchy));

    private static string? FindObstacle(FlagValues flags, Limit limit) => CgroupProbe.FindObstacle(
        HierarchyOf(flags), flags.Get(IsolationFlags.CgroupsRoot), [.. limit.Controllers, CgroupFreezerIsolator.Controller]);

    /// <summary>A starting agent destroys the containers in its root that it does not know, so each agent needs its own.</summary>
    private static FlagValues WithRoot(FlagValues flags, string workDirectory, bool isOn)
    {
        if (flags.IsGiven(IsolationFlags.CgroupsRoot)) return flags;
        var path = Path.Combine(workDirectory, RootFile);
        if (isOn && !File.Exists(path)) PrivateFile.Write(path, ChooseRoot(flags, workDirectory) + "\n");
        if (PrivateFile.ReadOrNull(path)?.Trim() is not { } root) return flags;
        if (root.Length == 0 || !root.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_'))
            throw new IsolatorException($"{path} does not name a cgroup; remove the file, or give --cgroups_root");
        return flags.With(IsolationFlags.CgroupsRoot, root);
    }

    /// <summary>An agent that has run with cgroups before may have tasks in the flag's default root, and must find them there.</summary>
    private static string ChooseRoot(FlagValues flags, string workDirectory)
    {
        var hasRun = Directory.Exists(new CheckpointLayout(workDirectory).Slaves);
        return hasRun && IsolatorHosting.UsesCgroups(flags)
            ? flags.Get(IsolationFlags.CgroupsRoot)
            : OwnRootPrefix + RandomNumberGenerator.GetHexString(12, lowercase: true);
    }

    private sealed record Limit(string Resource, string Measuring, string Enforcing, IReadOnlyList<string> Controllers);
}
