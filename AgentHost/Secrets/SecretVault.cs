using MesosOrleans.AgentHost.Telemetry;
using MesosOrleans.FileTrees;
using MesosOrleans.Hosting;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Secrets;

/// <summary>
/// Keeps the secrets of live tasks on a file system in memory, where a restarted agent finds them again for checks and exec. Its directory
/// has a folder for each delivery and each container, and exists only while it has one. After a change of the parent, the former
/// directories stay until their tasks have ended. The pointer file has a line for each directory.
/// </summary>
internal sealed class SecretVault(string parent, string pointerFile, FailureInstruments? instruments = null)
{
    public const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    public const UnixFileMode Passable = Private | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, string> _failures = [];
    private readonly string _parent = Path.TrimEndingDirectorySeparator(Path.GetFullPath(parent));
    private volatile string[] _roots = PrivateFile.ReadOrNull(pointerFile)?.Split('\n') ?? [];

    public bool IsEmpty => _roots is [] && _failures.Count == 0;

    /// <summary>Returns the task without the values. A failure shows when they are read, which fails the launch.</summary>
    public TaskInfo Take(TaskInfo task)
    {
        if (task.Secrets is not { } delivery) return task;
        try
        {
            var folder = CreateFolder($"{delivery.Id}", Private);
            foreach (var (index, item) in delivery.Items.Index()) File.WriteAllBytes($"{folder}/{index}", item.Value!);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            lock (_gate) _failures[$"{delivery.Id}"] = e.Message;
            instruments?.SecretDeliveries.Add(1);
        }

        return task with { Secrets = delivery with { Items = [.. delivery.Items.Select(item => item with { Value = null })] } };
    }

    /// <summary>Why the task's values could not be kept, or null.</summary>
    public string? FailureOf(TaskInfo task)
    {
        lock (_gate) return task.Secrets is { } delivery ? _failures.GetValueOrDefault($"{delivery.Id}") : null;
    }

    /// <exception cref="IOException">The agent does not have the value.</exception>
    public byte[] Read(TaskInfo task, SecretReference reference)
    {
        var index = (task.Secrets?.Items ?? []).Select(item => item.Reference).ToList().IndexOf(reference);
        var path = task.Secrets is { } delivery ? Find($"{delivery.Id}/{index}") : null;
        var failure = FailureOf(task);
        return failure is null && path is not null
            ? File.ReadAllBytes(path)
            : throw new IOException($"the agent lacks secret '{reference.Name}': {failure ?? $"it is not below --secrets_dir={parent}"}");
    }

    public string CreateFolder(string name, UnixFileMode mode)
    {
        lock (_gate)
        {
            if (Find(name) is { } existing) return existing;

            var root = Array.Find(_roots, one => Path.GetDirectoryName(one) == _parent && IsOwn(one)) ?? CreateRoot();
            return Directory.CreateDirectory(Path.Combine(root, name), mode).FullName;
        }
    }

    /// <summary>Erases every folder but the named ones.</summary>
    public void Sweep(IReadOnlySet<string> live)
    {
        lock (_gate)
        {
            foreach (var name in _failures.Keys.Where(name => !live.Contains(name))) _failures.Remove(name);
            foreach (var root in _roots.Where(IsOwn))
            {
                var isLive = Directory.GetDirectories(root).ToLookup(folder => live.Contains(Path.GetFileName(folder)));
                foreach (var folder in isLive[false]) Directory.Delete(folder, recursive: true);
                if (!isLive[true].Any()) SecretPlace.Remove(root);
            }

            if (_roots.Any(IsOwn)) return;

            File.Delete(pointerFile);
            _roots = [];
        }
    }

    private string? Find(string name) => _roots.Where(IsOwn).Select(root => Path.Combine(root, name)).FirstOrDefault(Path.Exists);

    private string CreateRoot()
    {
        if (SecretPlace.Validate(parent) is { } error) throw new IOException(error);

        var root = Path.Combine(_parent, $"mesos-secrets-{Guid.NewGuid():N}");
        string[] roots = [.. _roots.Where(IsOwn), root];
        PrivateFile.Write(pointerFile, string.Join('\n', roots));
        SecretPlace.Create(root);
        _roots = roots;
        return root;
    }

    /// <summary>After a reboot, any user can make a directory of the former name.</summary>
    private static bool IsOwn(string root) =>
        FileStatusStore.Of(root) is { Kind: FileKind.Directory } status && status.UserId == Launcher.Native.geteuid();
}
