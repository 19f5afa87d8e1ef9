using System.Text;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Gpus;

/// <summary>
/// Gives each top-level container its own GPUs, and keeps a file for each in <paramref name="directory"/>. Safe for several threads.
/// <para>Invariants: a GPU belongs to at most one container. That is on disk before the container starts, and lasts until it has ended,
/// because a process that has a device open keeps it whatever its cgroup says later.</para>
/// <para>Deviation: a task can be reported as ended before its container is gone. Mesos then fails the next launch, and this waits.</para>
/// </summary>
internal sealed partial class GpuAssignments(GpuInventory inventory, string directory, TimeProvider time, ILogger<GpuAssignments> log)
    : IContainerAttachment
{
    public static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<ContainerId, string[]> _held = [];
    private TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>An image without GPUs is concerned too, because it may ask NVIDIA's runtime for all of them.</summary>
    public bool Concerns(ContainerSpec spec) =>
        spec.Parent is not null || spec.External is not null || WholeGpus.CountOf(spec.Resources) > 0;

    public int CountOf(ContainerId container)
    {
        lock (_gate) return _held.GetValueOrDefault(container)?.Length ?? 0;
    }

    public async Task<ContainerSpec> Attach(ContainerSpec spec, CancellationToken cancel)
    {
        var count = spec.Parent is null ? WholeGpus.CountOf(spec.Resources) : 0;
        if (count > inventory.Offered.Length)
            throw new ContainerizerException($"it needs {count} GPUs, and the agent assigns only {inventory.Offered.Length}");
        if (count > 0) await Take(spec.Id, count, cancel);
        string[] keys;
        lock (_gate) keys = _held.GetValueOrDefault(spec.Parent ?? spec.Id, []);
        return GpuGrant.Apply(spec, inventory.Describe(keys), log);
    }

    public Task Detach(ContainerId container)
    {
        lock (_gate)
        {
            if (!_held.Remove(container)) return Task.CompletedTask;
            Delete(Path.Combine(directory, container.Value));
            _released.SetResult();
            _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        return Task.CompletedTask;
    }

    public Task Recover(IReadOnlySet<ContainerId> known, CancellationToken cancel)
    {
        lock (_gate)
        {
            foreach (var path in Directory.Exists(directory) ? Directory.GetFiles(directory) : [])
            {
                var container = new ContainerId(Path.GetFileName(path));
                if (known.Contains(container)) _held[container] = File.ReadAllLines(path);
                else Delete(path);
            }
        }

        return Task.CompletedTask;
    }

    private async Task Take(ContainerId container, int count, CancellationToken cancel)
    {
        using var limit = new CancellationTokenSource(WaitLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, limit.Token);
        while (TryTake(container, count) is { } released)
        {
            try
            {
                await released.WaitAsync(either.Token);
            }
            catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
            {
                lock (_gate)
                {
                    throw new ContainerizerException(
                        $"it waited {WaitLimit.TotalMinutes} minutes for {count} GPUs, which these containers still hold: "
                        + $"{string.Join(", ", _held.Keys)}; an executor keeps the GPUs of its finished tasks until it exits");
                }
            }
        }
    }

    /// <summary>Takes all or none. Returns null on success, and otherwise a task that ends when another container releases some.</summary>
    private Task? TryTake(ContainerId container, int count)
    {
        lock (_gate)
        {
            var taken = _held.Values.SelectMany(keys => keys).ToList();
            string[] free = [.. inventory.Offered.Where(gpu => !taken.Exists(gpu.Has)).Select(gpu => gpu.Key).Take(count)];
            if (free.Length < count) return _released.Task;
            CheckpointFileStore.Replace(Path.Combine(directory, container.Value), Encoding.UTF8.GetBytes(string.Join('\n', free) + "\n"));
            _held[container] = free;
            return null;
        }
    }

    /// <summary>A file that stays does no harm: the next recovery finds its container gone.</summary>
    private void Delete(string path)
    {
        try
        {
            File.Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNotDeleted(log, path, e.Message);
        }
    }

    [LoggerMessage(682, LogLevel.Warning, "Cannot delete {Path}: {Reason}")]
    private static partial void LogNotDeleted(ILogger log, string path, string reason);
}
