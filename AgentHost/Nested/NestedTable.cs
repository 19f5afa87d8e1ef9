using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Nested;

/// <summary>One nested container, from its launch until it is removed or its parent ends.</summary>
internal sealed class NestedContainer(ContainerId parent, SandboxPath sandbox, string? runDirectory, NestedRecord record)
{
    private readonly Lock _gate = new();
    private Action<TimeSpan>? _kill;
    private TimeSpan? _grace;

    public ContainerId Id => sandbox.Container;

    public ContainerId Parent => parent;

    /// <summary>It lies beside the parent's, where no task can replace it with a link.</summary>
    public SandboxPath Sandbox => sandbox;

    /// <summary>Null unless the container outlives the agent.</summary>
    public string? RunDirectory => runDirectory;

    public NestedRecord Record => record;

    /// <summary>False if the container ends without having started.</summary>
    public TaskCompletionSource<bool> Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TaskCompletionSource<NestedEnd> Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Why the agent has broken the launch off.</summary>
    public string? Failure { get; set; }

    /// <summary>A kill that comes before <see cref="KillBy"/> is carried out then.</summary>
    public void Kill(TimeSpan grace)
    {
        lock (_gate)
        {
            _grace = _grace < grace ? _grace : grace;
            _kill?.Invoke(_grace.Value);
        }
    }

    public void KillBy(Action<TimeSpan> kill)
    {
        lock (_gate)
        {
            _kill = kill;
            if (_grace is { } grace) kill(grace);
        }
    }
}

/// <summary>The nested containers of this agent. Safe for several threads.</summary>
internal sealed class NestedTable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<ContainerId, NestedContainer> _containers = [];
    private readonly Dictionary<ContainerId, List<NestedContainer>> _children = [];

    public NestedContainer? Find(ContainerId id)
    {
        lock (_gate) return _containers.GetValueOrDefault(id);
    }

    public NestedContainer[] ChildrenOf(ContainerId parent)
    {
        lock (_gate) return _children.TryGetValue(parent, out var children) ? [.. children] : [];
    }

    /// <summary>What the running children have taken of their parent's CPUs and memory.</summary>
    public ContainerShare[] SharesOf(ContainerId parent) =>
        [.. ChildrenOf(parent).Where(child => !child.Ended.Task.IsCompleted).Select(child => child.Record.Share).OfType<ContainerShare>()];

    /// <summary>Returns false if the parent has ended, because <see cref="EndChildren"/> might then miss the child.</summary>
    public bool TryAdd(NestedContainer child, Task? parentEnded)
    {
        lock (_gate)
        {
            if (parentEnded?.IsCompleted == true) return false;
            _containers.Add(child.Id, child);
            (_children.GetValueOrDefault(child.Parent) ?? (_children[child.Parent] = [])).Add(child);
            return true;
        }
    }

    public void Remove(NestedContainer child)
    {
        lock (_gate)
        {
            if (!_children.TryGetValue(child.Parent, out var siblings) || !siblings.Remove(child)) return;
            _containers.Remove(child.Id);
            if (siblings.Count == 0) _children.Remove(child.Parent);
        }
    }

    /// <summary>Kills the children of a container that has ended, and forgets them when they are gone.</summary>
    public async Task EndChildren(ContainerId parent)
    {
        var children = ChildrenOf(parent);
        foreach (var child in children) child.Kill(TimeSpan.Zero);
        foreach (var child in children)
        {
            await child.Ended.Task;
            Remove(child);
        }
    }
}
