using System.Globalization;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Containerizers.Isolators;

/// <summary>
/// <c>posix/disk</c> (since Mesos 0.22): looks from time to time how much disk a sandbox takes; with
/// <c>--enforce_container_disk_quota</c> a container that takes more than it was given is ended.
/// </summary>
/// <param name="interval"><c>--container_disk_watch_interval</c>.</param>
/// <param name="enforce">Whether the quota has an effect.</param>
/// <param name="time">Drives it.</param>
/// <param name="layout">Finds persistent volumes, each of which is held to its own size.</param>
internal sealed class PosixDiskIsolator(TimeSpan interval, bool enforce, TimeProvider time, VolumeLayout layout) : IIsolator
{
    public IIsolation Prepare(ContainerSpec spec) => new Isolation(spec, interval, enforce, time, layout);

    public IIsolation Recover(ContainerSpec spec) => new Isolation(spec, interval, enforce, time, layout);

    private sealed class Isolation : IIsolation
    {
        private readonly string _directory;
        private readonly bool _enforce;
        private readonly VolumeLayout _layout;
        private readonly ITimer _timer;
        private readonly TimeSpan _interval;
        private Action<Limitation>? _tell;
        private Resource[] _volumes = [];
        private ulong _limit;
        private ulong _used;
        private int _closed;

        public Isolation(ContainerSpec spec, TimeSpan interval, bool enforce, TimeProvider time, VolumeLayout layout)
        {
            (_directory, _enforce, _interval) = (spec.Directory, enforce, interval);
            _layout = layout;
            Update(spec.Resources, spec.Limits);
            _timer = time.CreateTimer(_ => Look(), null, interval, Timeout.InfiniteTimeSpan);
        }

        public void Watch(Action<Limitation> tell) => Volatile.Write(ref _tell, tell);

        public void Update(Resources resources, ResourceLimits limits)
        {
            // A task whose only disk is a volume still writes its output, so its sandbox may be as large as the volume.
            var own = LimitOf(resources.Where(entry => !entry.IsVolume));
            Volatile.Write(ref _limit, own > 0 ? own : LimitOf(resources));
            Volatile.Write(ref _volumes, [.. resources.Volumes.List.Where(volume => _enforce && CanOverflow(volume))]);
        }

        public ResourceStatistics Usage(ResourceStatistics known)
        {
            var used = Volatile.Read(ref _used);
            return known with { DiskLimitBytes = Volatile.Read(ref _limit), DiskUsedBytes = used == 0 ? null : used };
        }

        public Task CleanUp()
        {
            Volatile.Write(ref _closed, 1);
            _timer.Dispose();
            return Task.CompletedTask;
        }

        private static ulong LimitOf(Resources resources) => (ulong)(Math.Max(0, resources.Milli("disk")) * 1024 * 1024 / 1000);

        // A MOUNT disk enforces its own size, and a reader is not to blame for what others wrote.
        private static bool CanOverflow(Resource volume) =>
            volume.Disk is not ({ Source.Type: DiskSourceType.Mount } or { Volume.Mode: VolumeMode.Ro });

        private void Enforce(ulong used, ulong limit, string where)
        {
            // As in Mesos, a container without disk has no quota. Spark asks for none.
            if (_enforce && limit > 0 && used > limit)
            {
                Volatile.Read(ref _tell)?.Invoke(new Limitation(string.Create(
                    CultureInfo.InvariantCulture, $"Disk usage ({used / 1024}KB) exceeds quota ({limit / 1024}KB){where}")));
            }
        }

        private void Look()
        {
            var (used, limit) = (DiskUsageStore.Of(_directory), Volatile.Read(ref _limit));
            Volatile.Write(ref _used, used);
            Enforce(used, limit, "");
            foreach (var volume in Volatile.Read(ref _volumes))
            {
                var where = $" of the persistent volume '{volume.Disk!.Persistence!.Id}'";
                Enforce(DiskUsageStore.Of(_layout.DirectoryOf(volume)), LimitOf(Resources.Of(volume)), where);
            }

            // The next look begins an interval after this one's end, however long it took.
            if (Volatile.Read(ref _closed) == 0)
            {
                _timer.Change(_interval, Timeout.InfiniteTimeSpan);
            }
        }
    }
}
