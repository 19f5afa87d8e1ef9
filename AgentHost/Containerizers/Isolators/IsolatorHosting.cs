using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.Flags;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Containerizers.Isolators;

/// <summary>Makes the isolators that the flags name.</summary>
internal static class IsolatorHosting
{
    /// <exception cref="IsolatorException">This machine cannot isolate so; the message says what to change.</exception>
    public static IsolatorSet Open(FlagValues flags, string workDirectory, TimeProvider time, Gpus.GpuInventory? gpus = null)
    {
        var names = IsolatorSet.NamesOf(flags.Get(IsolationFlags.Isolation));
        var subsystems = flags.Get(IsolationFlags.SlaveSubsystems) ?? [];
        var hasFreezer = flags.Get(IsolationFlags.Launcher) == "linux" || names.SelectMany(ControllersOf).Any();
        var controllers = (hasFreezer ? CgroupFreezerIsolator.Controllers : [])
            .Concat(names.SelectMany(ControllersOf)).Concat(subsystems).Distinct().ToArray();
        var hierarchy = Path.TrimEndingDirectorySeparator(flags.Get(IsolationFlags.CgroupsHierarchy));
        var layout = controllers.Length == 0
            ? null
            : CgroupSetupService.Open(hierarchy, flags.Get(IsolationFlags.CgroupsRoot), controllers) with { WorkDirectory = workDirectory };
        if (layout is not null) CgroupSetupService.JoinSlave(layout, subsystems);

        var processes = new ProcessForestService(time);
        var watch = new Lazy<OomWatchService>(() => new());
        return new IsolatorSet(OpenIn(layout)) { Layout = layout, OpenIn = OpenForTeam };

        ImmutableArray<IIsolator> OpenForTeam(CgroupLayout root)
        {
            CgroupSetupService.Open(root, controllers);
            return OpenIn(root);
        }

        ImmutableArray<IIsolator> OpenIn(CgroupLayout? root)
        {
            var isolators = ImmutableArray.CreateBuilder<IIsolator>();
            // First, so that it has ended all processes when the others remove what is theirs.
            if (hasFreezer)
                isolators.Add(new TolerantIsolator(new CgroupFreezerIsolator(root!), id => root!.Of(CgroupFreezerIsolator.Controller, id)));

            foreach (var name in names)
            {
                var isGpu = name == GpuFlags.Isolator;
                isolators.Add(isGpu ? new Gpus.GpuIsolator(root!, gpus!) : Open(name, flags, root, processes, watch, time));
            }

            // Commands would be born in the agent's own cgroups (rule 16.13), and go to the launchers' where no isolator has one.
            var others = subsystems.Except(isolators.Count == 0 ? [] : names.SelectMany(ControllersOf)).Select(one => root!.HomeOf(one));
            if (others.Any()) isolators.Add(new MembershipIsolator([.. others.Select(home => new Mesos.CgroupMembership(home, home))]));
            return isolators.ToImmutable();
        }
    }

    public static bool UsesCgroups(FlagValues flags) =>
        flags.Get(IsolationFlags.Launcher) == "linux"
        || flags.Get(IsolationFlags.SlaveSubsystems) is { IsEmpty: false }
        || IsolatorSet.NamesOf(flags.Get(IsolationFlags.Isolation)).SelectMany(ControllersOf).Any();

    /// <summary>A task without cpus or mem runs where no limits are enforced, so <c>--enforce_limits</c> must not refuse it.</summary>
    private static Resources? Minimum(FlagValues flags, string text) =>
        flags.GetOrDefault(IsolationFlags.EnforceLimits) ? Resources.Parse(text) : null;

    private static IReadOnlyList<string> ControllersOf(string isolator) => isolator switch
    {
        "cgroups/cpu" => CgroupCpuIsolator.Controllers,
        "cgroups/mem" => CgroupMemIsolator.Controllers,
        GpuFlags.Isolator => Gpus.GpuIsolator.Controllers,
        _ => [],
    };

    private static bool LimitsSwap(FlagValues flags, CgroupLayout layout)
    {
        if (!flags.Get(IsolationFlags.CgroupsLimitSwap)) return false;
        var file = new CgroupMemory(layout.Version).SwapLimitFile;
        if (CgroupStore.Read(layout.RootOf("memory"), file) is null)
            throw new IsolatorException($"--cgroups_limit_swap needs {file}, which this kernel lacks; boot with swapaccount=1");
        return true;
    }

    private static IIsolator Open(
        string name, FlagValues flags, CgroupLayout? layout, ProcessForestService processes, Lazy<OomWatchService> watch,
        TimeProvider time) => name switch
    {
        "posix/cpu" => new PosixCpuIsolator(processes),
        "posix/mem" => new PosixMemIsolator(processes),
        "posix/disk" => new PosixDiskIsolator(
            flags.Get(IsolationFlags.ContainerDiskWatchInterval), flags.Get(IsolationFlags.EnforceContainerDiskQuota), time,
            new Volumes.VolumeLayout(Path.GetFullPath(flags.Get(AgentFlags.WorkDir)))),
        "cgroups/cpu" => new TolerantIsolator(
            new CgroupCpuIsolator(layout!, flags.Get(IsolationFlags.CgroupsEnableCfs)),
            id => layout!.Of("cpu", id), new PosixCpuIsolator(processes), Minimum(flags, "cpus:0.01")),
        "cgroups/mem" => new TolerantIsolator(
            new CgroupMemIsolator(layout!, watch.Value, new SpareCgroupsService(layout!, time), LimitsSwap(flags, layout!)),
            id => layout!.Of("memory", id), new PosixMemIsolator(processes), Minimum(flags, "mem:32")),
        "namespaces/pid" => new PidNamespaceIsolator(),
        "filesystem/shared" => new SharedFilesystemIsolator(),
        _ => throw new IsolatorException($"there is no isolator '{name}'"),
    };
}
