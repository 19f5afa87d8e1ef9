using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Gpus;

/// <summary>
/// The GPUs of the machine, and those of them that the agent assigns. Tasks are denied all that are not their own.
/// The offered GPUs are those of the agent's start. What each needs is read again at every launch, since a driver's upgrade changes it.
/// </summary>
internal sealed record GpuInventory(ImmutableArray<Gpu> All, ImmutableArray<Gpu> Offered)
{
    /// <summary>Looks for the machine's GPUs as they are now.</summary>
    private Func<ImmutableArray<Gpu>> Rediscover { get; init; } = () => All;

    /// <summary>Null without <c>gpu/nvidia</c>.</summary>
    /// <exception cref="IsolatorException">The flags do not fit the machine.</exception>
    public static GpuInventory? Open(FlagValues flags)
    {
        if (!GpuFlags.IsOn(flags)) return null;
        try
        {
            var directories = flags.Get(GpuFlags.CdiDirectories).Split(',', StringSplitOptions.TrimEntries);
            var cache = new CdiFileCache();
            var listed = CdiGpus.Find(directories, cache);

            // A CDI file may appear after the start. If one disappears instead, the driver's devices are no substitute for it.
            var unlisted = listed.IsEmpty ? DriverGpus.Find() : [];
            var given = ResourceNames.In(flags.Get(AgentFlags.Resources)).Contains(WholeGpus.Name) ? AgentFlags.ReadResources(flags) : null;
            return Of(listed.AddRange(unlisted), flags.Get(GpuFlags.Devices), given) with
            {
                Rediscover = () => CdiGpus.Find(directories, cache) is [_, ..] now ? now : unlisted,
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IsolatorException($"gpu/nvidia cannot look for GPUs: {e.Message}", e);
        }
    }

    /// <param name="all">What was found.</param>
    /// <param name="indexes"><c>--nvidia_gpu_devices</c>.</param>
    /// <param name="given"><c>--resources</c>, if it names <c>gpus</c>.</param>
    public static GpuInventory Of(ImmutableArray<Gpu> all, ImmutableArray<int>? indexes, Resources? given)
    {
        var count = given is { } resources ? WholeGpus.CountOf(resources) : (int?)null;
        if (given is { } amounts && !WholeGpus.IsWhole(amounts))
            throw new IsolatorException("--resources has a fraction of a GPU, and gpu/nvidia assigns only whole ones");
        ImmutableArray<Gpu> offered = indexes is { } chosen ? [.. chosen.Select(Choose)]
            : count == 0 ? []
            : all.RemoveAll(gpu => gpu.Problem is not null);
        if (offered.IsEmpty && count != 0)
        {
            var reason = all.Select(gpu => gpu.Problem).FirstOrDefault(problem => problem is not null)
                ?? $"neither /dev nor a file in --cdi_spec_dirs has one (of the kind {CdiGpus.Kind}), or --nvidia_gpu_devices is empty";
            throw new IsolatorException($"gpu/nvidia finds no GPU: {reason}; correct that, or give gpus:0 in --resources");
        }

        return count is null || count == offered.Length ? new(all, offered) : throw new IsolatorException(
            $"--resources has gpus:{count}, but gpu/nvidia would assign {offered.Length}; "
            + "remove gpus from --resources, or name as many in --nvidia_gpu_devices");

        Gpu Choose(int index) => all.FirstOrDefault(gpu => gpu.Index == index) switch
        {
            null => throw new IsolatorException(
                $"--nvidia_gpu_devices names GPU {index}, but the GPUs found are [{string.Join(',', all.Select(gpu => gpu.Index))}]"),
            { Problem: { } problem } => throw new IsolatorException($"--nvidia_gpu_devices names GPU {index}, but {problem}"),
            var gpu => gpu,
        };
    }

    /// <summary>Adds the GPUs, unless <c>--resources</c> has them.</summary>
    public Resources AddTo(Resources resources, string role) => WholeGpus.CountOf(resources) > 0
        ? resources
        : resources + Resources.Of(Resource.Scalar(WholeGpus.Name, Offered.Length * 1000L, role));

    /// <summary>The GPUs with these keys, as the machine describes them now.</summary>
    /// <exception cref="ContainerizerException">One is no longer usable.</exception>
    public ImmutableArray<Gpu> Describe(IReadOnlyList<string> keys)
    {
        if (keys.Count == 0) return [];
        var problem = TryRediscover(out var current);
        if (problem is not null) throw new ContainerizerException($"the agent cannot read its GPUs: {problem}");
        return [.. keys.Select(Find)];

        Gpu Find(string key) => current.FirstOrDefault(gpu => gpu.Has(key)) switch
        {
            null => throw new ContainerizerException(
                $"no file in --cdi_spec_dirs lists its GPU {key} any more; generate the file again, or restart the agent"),
            { Problem: { } reason } => throw new ContainerizerException($"its GPU {key} is not usable: {reason}"),
            var gpu => gpu,
        };
    }

    /// <summary>The nodes of all GPUs that a container with these edits does not have. A node may have appeared since the start.</summary>
    public ImmutableArray<DeviceNode> DeniedTo(DeviceEdits? edits)
    {
        // A broken file must not stop tasks without GPUs, so they are then denied the nodes that the agent knew at its start.
        _ = TryRediscover(out var current);
        return
        [
            .. All.Concat(current).SelectMany(gpu => gpu.Nodes).DistinctBy(node => node.HostPath)
                .Where(node => edits?.Nodes.Any(own => own.HostPath == node.HostPath) != true)
                .Select(node => DeviceFiles.Resolve(node) ?? node).Where(node => node.Major > 0),
        ];
    }

    /// <summary>Returns why the files cannot be read, or null.</summary>
    private string? TryRediscover(out ImmutableArray<Gpu> current)
    {
        try
        {
            current = Rediscover();
            return null;
        }
        catch (Exception e) when (e is IsolatorException or IOException or UnauthorizedAccessException)
        {
            current = [];
            return e.Message;
        }
    }
}
