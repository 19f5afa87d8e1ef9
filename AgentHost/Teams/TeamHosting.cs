using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Teams;

internal static class TeamHosting
{
    /// <summary>The teams' cgroups need an agent that enforces limits, and so has a root cgroup of its own.</summary>
    public static IServiceCollection AddTeamLimits(
        this IServiceCollection services, FlagValues flags, string workDirectory, Resources offered, int agentPort)
    {
        var limitsMemory = IsolatorSet.NamesOf(flags.Get(IsolationFlags.Isolation)).Contains("cgroups/mem");
        if (!flags.Get(IsolationFlags.EnforceLimits) || !limitsMemory || !ContainerizerPlan.Of(flags).HasMesos) return services;

        var ports = new TeamPorts(PortsOf(flags, offered, agentPort), TeamDirectory.FolderIn(workDirectory));
        var disk = new TeamDiskSettings(
            workDirectory, flags.Get(IsolationFlags.ContainerDiskWatchInterval), flags.Get(SandboxFlags.GcDiskHeadroom), LogBytesOf(flags));
        return services
            .AddSingleton(given => new TeamLimits(
                given.GetRequiredService<IsolatorSet>(), ports, ResourceLimits.Request(offered, "mem"),
                flags.Get(IsolationFlags.MaxTeamProcesses) ?? DefaultProcesses(), given.GetRequiredService<ILogger<TeamLimits>>()))
            .AddSingleton<IContainerAttachment>(given => given.GetRequiredService<TeamLimits>())
            .AddSingleton<DiskReserve>().AddSingleton<TeamVolumes>()
            .AddSingleton<IContainerAttachment>(given => given.GetRequiredService<TeamVolumes>())
            .AddSingleton(disk).AddSingleton<TeamDiskMeter>().AddSingleton<EndedSandboxes>().AddSingleton<TeamDiskService>()
            .AddSingleton<DiskBrakeService>().AddHostedService(given => given.GetRequiredService<DiskBrakeService>())
            .AddHostedService(given => given.GetRequiredService<TeamDiskService>()).AddHostedService<TeamMemoryService>();
    }

    private static Ranges PortsOf(FlagValues flags, Resources offered, int agentPort)
    {
        var (first, last) = flags.Get(RouterFlags.Ports);
        var names = flags.Get(RouterFlags.Dns)?.Select(address => address.Port) ?? [];
        var listened = TeamPorts.RangesOf([agentPort, flags.Get(RouterFlags.HealthPort) ?? agentPort, .. names]);
        return (offered.RangesOf("ports") ?? Ranges.Empty) + Ranges.Of(new ValueRange((ulong)first, (ulong)last)) + listened;
    }

    private static long LogBytesOf(FlagValues flags) => LogPolicy.Of(flags)?.Default is { } logs
        ? (logs.Stdout.Bytes * (logs.Stdout.Files + 1)) + (logs.Stderr.Bytes * (logs.Stderr.Files + 1))
        : 0;

    private static int DefaultProcesses() => Math.Min(KernelLimit("pid_max"), KernelLimit("threads-max")) / 4;

    private static int KernelLimit(string name) =>
        int.Parse(File.ReadAllText($"/proc/sys/kernel/{name}"), System.Globalization.CultureInfo.InvariantCulture);
}
