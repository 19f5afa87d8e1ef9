using System.Globalization;
using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Containerizers.Isolators;

/// <summary><c>cgroups/mem</c>: a limit of memory; whoever goes beyond it ends.</summary>
internal sealed class CgroupMemIsolator(CgroupLayout layout, OomWatchService watch, SpareCgroupsService spares, bool limitsSwap = false)
    : IIsolator, IDisposable
{
    public static readonly IReadOnlyList<string> Controllers = ["memory"];

    private readonly ParentRequest? _parent = ParentRequest.OfMemory(layout);

    public bool MakesCgroups => true;

    /// <inheritdoc/>
    /// <remarks>Needs mem among the resources (rule 16.8).</remarks>
    public IIsolation Prepare(ContainerSpec spec)
    {
        if (spec.Resources.Milli("mem") <= 0) throw new IsolatorException("it has no mem, which cgroups/mem needs");
        var isolation = new Isolation(layout, spec.Id, watch, limitsSwap, spares.Take(layout.Of(Controllers[0], spec.Id)))
        {
            Parent = _parent,
        };
        isolation.Create(spec.Resources, spec.Limits);
        return isolation;
    }

    public IIsolation Recover(ContainerSpec spec)
    {
        _parent?.Refresh(layout.Of(Controllers[0], spec.Id));
        return new Isolation(layout, spec.Id, watch, limitsSwap, null) { Parent = _parent };
    }

    public void Count(ContainerId cgroup) => _parent?.Refresh(layout.Of(Controllers[0], cgroup));

    public Task CleanUpAllBut(IReadOnlySet<ContainerId> known) => CgroupIsolation.DestroyAllBut(layout, Controllers, known);

    public void Dispose() => spares.Dispose();

    private sealed class Isolation(CgroupLayout layout, ContainerId container, OomWatchService watch, bool limitsSwap, Action? handOn)
        : CgroupIsolation(layout, container, Controllers)
    {
        private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(10);

        // Version 1 tells that the memory has come to its end before it counts whom it kills for that. Seconds in all: killing may wait for a process that the
        // disk holds up. What is killed later is found when the command ends. Version 2 tells after it has counted, but also of much else.
        private readonly int _looksMax = layout.Version == CgroupVersion.V1 ? 300 : 1;
        private readonly CgroupMemory _memory = new(layout.Version);
        private readonly Lock _gate = new();
        private ulong _wanted;
        private int? _oomScore;
        private IDisposable? _watch;
        private int _looksLeft;
        private volatile bool _isOver;

        public override void Watch(Action<Limitation> tell)
        {
            // Of a recovered container: a former agent has removed it, or the machine has started anew.
            if (!Directory.Exists(Cgroup)) return;
            if (_oomScore is { } score) OomScores.Set(Cgroup, score);
            _watch = watch.Add(Layout.Version, Cgroup, () => _ = Look(tell));

            // For what came before the watch.
            if (Judge() is { } limitation) tell(limitation);
        }

        public override void Update(Resources resources, ResourceLimits limits)
        {
            lock (_gate)
            {
                SetRequest(resources, limits);
                SetHardLimit(CurrentLimit());
                if (_oomScore is { } score) OomScores.Set(Cgroup, score);
            }
        }

        public override ResourceStatistics Usage(ResourceStatistics known)
        {
            // A lower limit that was not safe when it was asked for may be so now.
            lock (_gate)
            {
                if (_wanted > 0 && CurrentLimit() is { } current && current > _wanted) SetHardLimit(current);
            }

            var memory = _memory.Usage(Number(_memory.UsageFile), CgroupStore.Read(Cgroup, "memory.stat"));
            return known with
            {
                MemRssBytes = memory.MemRssBytes,
                MemFileBytes = memory.MemFileBytes,
                MemAnonBytes = memory.MemAnonBytes,
                MemMappedFileBytes = memory.MemMappedFileBytes,
                MemTotalBytes = memory.MemRssBytes,
                MemCacheBytes = memory.MemFileBytes,
                MemSwapBytes = memory.MemSwapBytes,
                MemUnevictableBytes = memory.MemUnevictableBytes,
            };
        }

        public override Limitation? Judge() => ControlText.Of(CgroupStore.Read(Cgroup, _memory.EventsFile), "oom_kill") is > 0
            ? new Limitation(CgroupMemory.LimitExceeded(
                Number(_memory.HardLimitFile) ?? _wanted, Number(_memory.PeakFile), CgroupStore.Read(Cgroup, "memory.stat")))
            : null;

        public override Task CleanUp()
        {
            _isOver = true;
            _watch?.Dispose();
            // Only what has run is handed on: one that has refused its limits would refuse the next one's too.
            if (_watch is not null) handOn?.Invoke();
            return base.CleanUp();
        }

        /// <summary>It is empty, so that any limit is safe.</summary>
        protected override void Begin(Resources resources, ResourceLimits limits)
        {
            SetRequest(resources, limits);
            WriteHardLimit(_wanted, isRaised: false);
        }

        private void SetRequest(Resources resources, ResourceLimits limits)
        {
            var request = CgroupMemory.Limit(resources.Milli("mem"));
            _wanted = limits.Mem is { } most ? CgroupMemory.BurstLimit(most) : request;
            _oomScore = _wanted > request ? CgroupMemory.OomScore((long)request, OomScores.CeilingOf(Layout)) : null;
            CgroupStore.Write(Cgroup, Text(_memory.SoftLimitFile, request));
            Parent?.Refresh(Cgroup);
        }

        private ulong? CurrentLimit() =>
            CgroupStore.Read(Cgroup, _memory.HardLimitFile) is { } text ? ControlText.Number(text) ?? CgroupMemory.Unlimited : null;

        /// <summary>At an event; one that comes meanwhile makes the looks that go on last longer.</summary>
        private async Task Look(Action<Limitation> tell)
        {
            if (Interlocked.Exchange(ref _looksLeft, _looksMax) > 0) return;
            while (Interlocked.Decrement(ref _looksLeft) >= 0 && !_isOver)
            {
                if (Judge() is { } limitation)
                {
                    tell(limitation);
                    return;
                }

                await Task.Delay(BetweenLooks);
            }
        }

        private void SetHardLimit(ulong? current)
        {
            if (CgroupMemory.HardLimit(current, _wanted, Number(_memory.UsageFile) ?? 0) is not { } limit) return;
            try
            {
                WriteHardLimit(limit, isRaised: limit > current);
            }
            catch (IsolatorException) when (limit < current)
            {
                // What it uses has grown meanwhile: the next look at its usage tries again.
                return;
            }
        }

        // Version 1 refuses a memory limit above the limit that includes swap, so the order depends on the direction.
        private void WriteHardLimit(ulong limit, bool isRaised)
        {
            var swap = Text(_memory.SwapLimitFile, Layout.Version == CgroupVersion.V1 ? limit : 0);
            if (limitsSwap && isRaised) CgroupStore.Write(Cgroup, swap);
            CgroupStore.Write(Cgroup, Text(_memory.HardLimitFile, limit));
            if (limitsSwap && !isRaised) CgroupStore.Write(Cgroup, swap);
        }

        private ulong? Number(string file) => ControlText.Number(CgroupStore.Read(Cgroup, file));

        private static ControlWrite Text(string file, ulong bytes) => new(file, bytes.ToString(CultureInfo.InvariantCulture));
    }
}
