using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>One container from the order to start it to its end.</summary>
internal sealed class ContainerRun(ContainerId id, IContainerEvents events) : IDisposable
{
    private readonly Lock _gate = new();
    private bool _isKilled;
    private TimeSpan? _grace;
    private (Resources, ResourceLimits)? _size;
    private bool _isResizing;
    private bool _hasEnded;

    public ContainerId Id => id;

    public IContainerEvents Events => events;

    public SandboxPath? Sandbox { get; init; }

    public ContainerSpec? Spec { get; set; }

    public string? Limitation { get; set; }

    public Task<ContainerSpec>? Prepared { get; set; }

    public ImmutableArray<VolumeClaim> Claims { get; init; } = [];

    /// <summary>Ends with null if the container never starts.</summary>
    public TaskCompletionSource<IContainer?> Running { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public CancellationTokenSource Cancel { get; } = new();

    public IContainer? Container { get; private set; }

    public string? PendingOperation()
    {
        lock (_gate)
        {
            if (_isKilled) return "destroy";
            if (Container is null) return "launch";

            return _isResizing ? "update" : null;
        }
    }

    /// <summary>It runs. False: it was to be ended meanwhile, which is now under way.</summary>
    public bool Begun(IContainer container)
    {
        lock (_gate)
        {
            Container = container;
            Running.TrySetResult(container);
            if (_isKilled)
            {
                container.Kill(_grace);
            }

            return !_isKilled;
        }
    }

    public void Kill(TimeSpan? grace)
    {
        lock (_gate)
        {
            if (_hasEnded)
            {
                return;
            }

            (_isKilled, _grace) = (true, grace);
            if (Container is null)
            {
                Cancel.Cancel();
            }
        }

        Container?.Kill(grace);
    }

    /// <summary>True if the caller is to apply it, and what comes meanwhile.</summary>
    public bool Resize(Resources resources, ResourceLimits limits)
    {
        lock (_gate)
        {
            _size = (resources, limits);
        }

        return BeginResizing();
    }

    public bool BeginResizing()
    {
        lock (_gate)
        {
            if (_size is null || Container is null || _isResizing)
            {
                return false;
            }

            return _isResizing = true;
        }
    }

    /// <summary>The newest size that is not applied; null if there is none, which ends the resizing.</summary>
    public (Resources, ResourceLimits)? NextSize()
    {
        lock (_gate)
        {
            var next = _size;
            (_size, _isResizing) = (null, next is not null);
            return next;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _hasEnded = true;
            Cancel.Dispose();
        }
    }
}
