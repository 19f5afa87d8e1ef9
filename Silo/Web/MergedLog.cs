using System.Text;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Protocol;
using MesosOrleans.Services;

namespace MesosOrleans.Silo.Web;

/// <summary>The newest lines of a service's copies, in the order in which they were read.</summary>
internal sealed class MergedLog(IGrainFactory grains, AgentFiles files, string? principal)
{
    public const int MaxCopies = 20;

    private const int MaxLines = 1000, MaxLineChars = 2000, WindowBytes = 16 << 10;

    private static readonly string[] Streams = ["stdout", "stderr"];

    private readonly Dictionary<(string Task, string File), long> _offsets = [];
    private readonly Dictionary<string, SlaveInfo?> _agents = [];
    private List<ServiceTask> _copies = [];

    public Queue<(string Copy, bool IsError, string Text)> Lines { get; } = [];

    /// <summary>A copy that has just ended is read once more.</summary>
    public async Task Read(string framework, ServiceStatus service, CancellationToken cancel)
    {
        var former = _copies;
        _copies = [.. service.Tasks.Concat(service.Stopping).Take(MaxCopies).Prepend(service.LastFailure?.Task).OfType<ServiceTask>()];
        var all = former.Concat(_copies).DistinctBy(copy => copy.Id).ToList();
        foreach (var key in _offsets.Keys.Where(key => !all.Exists(copy => copy.Id == Tasks.TaskNames.CopyOf(key.Task))))
            _offsets.Remove(key);
        await Task.WhenAll(
            from copy in all
            from container in copy.Containers.DefaultIfEmpty()
            from file in Streams
            select Read(framework, copy, container, file, cancel));
    }

    private async Task Read(string framework, ServiceTask copy, ContainerTask? container, string file, CancellationToken cancel)
    {
        if ((_agents[copy.AgentId] = _agents.GetValueOrDefault(copy.AgentId) ?? await grains.Registrar().Find(new(copy.AgentId)))
            is not { } agent) return;
        var (task, name) = (container?.TaskId ?? copy.Id, container is null ? $"#{copy.Index}" : $"#{copy.Index}:{container.Name}");
        var (executor, inside) =
            container is null ? (copy.Id, file) : (Tasks.TaskNames.ExecutorOfPod(copy.Id), $"{GroupPlace.Of(new(task))}/{file}");
        var (path, offset) =
            ($"{SandboxName.LatestRun(new(copy.AgentId), new(framework), executor)}/{inside}", _offsets.GetValueOrDefault((task, file)));
        try
        {
            // A smaller file has been rotated.
            var size = await files.Size(agent, principal, path, cancel);
            var from = Math.Max(size < offset ? 0 : offset, size - WindowBytes);
            if (from == size) return;
            var data = await files.Read(agent, principal, path, from, cancel);
            var length = Array.LastIndexOf(data, (byte)'\n') + 1;
            _offsets[(task, file)] = from + length;
            foreach (var (index, line) in Encoding.UTF8.GetString(data, 0, length).Split('\n').SkipLast(1).Index())
                Lines.Enqueue(
                    (name, file == "stderr", index == 0 && from > offset ? "…" : line[..Math.Min(line.Length, MaxLineChars)]));
            while (Lines.Count > MaxLines) Lines.Dequeue();
        }
        catch (FileNotFoundException)
        {
            // The copy is still starting, or its sandbox has been collected.
        }
    }
}
