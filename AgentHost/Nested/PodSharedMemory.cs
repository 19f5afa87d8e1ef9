using System.Collections.Concurrent;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Secrets;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Nested;

/// <summary>
/// Gives the nested containers of one executor that have images a common <c>/dev/shm</c>. It is a tmpfs at <c>volumes/shm/PARENT</c>,
/// which only root reaches on the machine, and it ends with the executor.
/// </summary>
internal sealed partial class PodSharedMemory(ContainerSettings settings, ILogger<PodSharedMemory> log) : IContainerAttachment
{
    /// <summary>Docker's default.</summary>
    private const uint DefaultMegabytes = 64;

    private const UnixFileMode ForAllWithStickyBit = (UnixFileMode)0b1_111_111_111;

    private readonly string _root = Path.Combine(settings.WorkDirectory, "volumes", "shm");
    private readonly ConcurrentDictionary<ContainerId, bool> _mounted = [];
    private readonly Lock _gate = new();

    /// <summary>Returns null if the task asks for a <c>/dev/shm</c> of its own.</summary>
    public static uint? SizeFor(AgentExecutor executor, TaskInfo task)
    {
        var own = task.Container?.LinuxInfo;
        if (own is { IpcMode: IpcMode.Private } or { IpcMode: not IpcMode.ShareParent, ShmSize: > 0 }) return null;

        if (executor.Info.Container?.LinuxInfo?.ShmSize is not (> 0 and var wanted)) return DefaultMegabytes;

        // What an init task writes stays in memory after that task has given its share back.
        var tasks = executor.Launched.Values.Concat(executor.Queued.Values).Select(one => one.Info);
        var lasting = executor.Info.Resources.Mem + tasks.Where(one => PodLabels.RoleOf(one) != PodRole.Init).Sum(one => one.Resources.Mem);
        return (uint)Math.Min(wanted, Math.Max(lasting, DefaultMegabytes));
    }

    public bool Concerns(ContainerSpec spec) => spec.SharedMemoryMegabytes is not null && Environment.IsPrivilegedProcess;

    public Task<ContainerSpec> Attach(ContainerSpec spec, CancellationToken cancel)
    {
        var parent = spec.Parent!.Value;
        var path = Path.Combine(_root, parent.Value);
        lock (_gate)
        {
            if (_mounted.TryAdd(parent, true)) Mount(path, spec.SharedMemoryMegabytes!.Value);
        }

        var variables = spec.External!.Environment.SetItem(ContainerSupport.SharedMemoryVariable, path);
        return Task.FromResult(spec with { External = spec.External with { Environment = variables } });
    }

    public Task Detach(ContainerId container)
    {
        if (_mounted.TryRemove(container, out _)) Remove(Path.Combine(_root, container.Value));
        return Task.CompletedTask;
    }

    public Task Recover(IReadOnlySet<ContainerId> known, CancellationToken cancel)
    {
        foreach (var path in Directory.Exists(_root) ? Directory.GetDirectories(_root) : [])
        {
            var parent = new ContainerId(Path.GetFileName(path));
            if (known.Contains(parent) && Mounts.IsMountPoint(path)) _mounted[parent] = true;
            else Remove(path);
        }

        return Task.CompletedTask;
    }

    private void Mount(string path, uint megabytes)
    {
        Hosting.PrivateDirectory.CreatePassable(Path.GetDirectoryName(_root)!);
        Directory.CreateDirectory(_root, SecretVault.Private);

        // An engine that does not see the agent's mounts shares the directory below the tmpfs, and so does an agent that may not mount.
        Directory.CreateDirectory(path).UnixFileMode = ForAllWithStickyBit;
        try
        {
            MountCalls.MountTmpfs(path, $"mode=1777,size={megabytes}m");
        }
        catch (IOException e)
        {
            LogFailed(log, path, e.Message);
        }
    }

    private void Remove(string path)
    {
        try
        {
            MountCalls.Unmount(path);
            TreeEraser.Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogFailed(log, path, e.Message);
        }
    }

    [LoggerMessage(7623, LogLevel.Warning, "The shared memory of a pod at {Path} cannot be mounted or removed: {Reason}")]
    private static partial void LogFailed(ILogger log, string path, string reason);
}
