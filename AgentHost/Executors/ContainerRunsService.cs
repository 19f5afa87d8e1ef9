using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using System.Threading.Channels;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.External;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.AgentHost.Telemetry;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.Hosting;
using MesosOrleans.Protocol;
using MesosOrleans.Tracing;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>Is told how containers fare, from any thread.</summary>
internal interface IContainerEvents
{
    /// <summary>It is its turn to be started.</summary>
    void Starting(ContainerId container);

    /// <summary>It runs.</summary>
    void Started(IContainer container);

    /// <summary>It has the volumes of new tasks, unless there is a failure.</summary>
    void Attached(AgentAction.Attach attach, string? failure);

    /// <summary>It has ended, or was never started. The last word.</summary>
    /// <returns>Ends when that is on the disk.</returns>
    Task Ended(ContainerId container, ContainerTermination end, string? errors);
}

/// <summary>
/// Starts containers, some at a time, and watches, resizes and ends them; what comes of it are calls of <see cref="IContainerEvents"/>. No container holds a thread. An order to end one works at any moment of
/// its life, also before its start.
/// </summary>
internal sealed partial class ContainerRunsService(
    IContainerizer containerizer, ExecutorSocketStore socket, AgentInstruments instruments, ILogger<ContainerRunsService> log,
    VolumeAttachments volumes, TimeProvider time, ExternalSettings? external = null, TaskPreparer? preparer = null,
    Routes.ContainerRoutes? routes = null, IEnumerable<IContainerAttachment>? attachments = null, Nested.NestedTable? nested = null,
    Volumes.Helpers.HelperAttachment? helpers = null, Teams.TeamLimits? teams = null)
    : IDisposable
{
    /// <summary>So much of a task's last errors is looked at for why it could not start.</summary>
    private const int ErrorBytesMax = 1024;

    /// <summary>So many starts take about as long as an update is held.</summary>
    private const int BehindFrom = 32;

    // What waits has taken resources of the machine, so there are never many.
    private readonly Channel<ContainerRun> _starts = Channel.CreateUnbounded<ContainerRun>();
    private readonly ConcurrentDictionary<ContainerId, ContainerRun> _runs = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly IContainerAttachment[] _attachments = [.. attachments ?? []];
    private IContainerEvents _events = null!;
    private Task _workers = Task.CompletedTask;
    private int _releasing, _attaching;

    /// <summary>Many containers wait for their turn to be started.</summary>
    public bool IsBehind => _starts.Reader.Count >= BehindFrom;

    /// <summary>Something is still kept of containers that have ended.</summary>
    public bool IsReleasing => Volatile.Read(ref _releasing) > 0;

    /// <summary>Attachments are being made or released.</summary>
    public bool IsAttaching => Volatile.Read(ref _attaching) > 0;

    /// <summary>A container that runs; null if there is none of this name. For whoever looks at what it uses.</summary>
    public IContainer? Find(ContainerId id) => _runs.TryGetValue(id, out var run) ? run.Container : null;

    /// <summary>As <see cref="Find"/>, but waits for a launch: an executor can report before its launch has returned.</summary>
    public Task<IContainer?> WhenRunning(ContainerId id) =>
        _runs.TryGetValue(id, out var run) ? run.Running.Task : Task.FromResult<IContainer?>(null);

    /// <summary>The containerizer's operations that have not completed.</summary>
    public IEnumerable<(string Operation, ContainerId Container)> Pending() =>
        from run in _runs.Values
        let operation = run.PendingOperation()
        where operation is not null
        select (operation, run.Id);

    /// <summary>Begins to start containers.</summary>
    public void Begin(IContainerEvents events)
    {
        _events = events;
        _workers = Task.WhenAll(Enumerable.Range(0, containerizer.ParallelLaunches).Select(_ => Task.Run(Work)));
    }

    /// <summary>A nested container has <paramref name="events"/> of its own.</summary>
    public void Start(SandboxPath sandbox, ContainerSpec spec, ImmutableArray<VolumeUse> uses, IContainerEvents? events = null)
    {
        var claims = uses.IsEmpty ? [] : volumes.Claim(sandbox, uses);
        var run = new ContainerRun(spec.Id, events ?? _events) { Sandbox = sandbox, Spec = spec, Claims = claims };
        _runs.TryAdd(spec.Id, run);
        try
        {
            var admission = Admission.Demand(spec.Request!, spec.Granted, refusal => new ContainerizerException(refusal));
            run.Spec = spec with { Admission = admission };
        }
        catch (ContainerizerException e)
        {
            // The refusal takes the way of any failed launch, and nothing is attached before it.
            run.Prepared = Task.FromException<ContainerSpec>(e);
            Enqueue(run);
            return;
        }

        if (routes?.Concerns(spec) == true || Array.Exists(_attachments, one => one.Concerns(spec))) _ = Task.Run(() => AwaitPrepared(run));
        else Enqueue(run);
    }

    /// <summary>Whether the container runs or is being started.</summary>
    public bool Has(ContainerId id) => _runs.ContainsKey(id);

    /// <summary>Releases the attachments of all containers but these.</summary>
    public async Task RecoverAttachments(IReadOnlySet<ContainerId> known, CancellationToken cancel)
    {
        foreach (var attachment in _attachments) await attachment.Recover(known, cancel);
    }

    /// <summary>This may wait for the silos or a plugin, so it must not occupy one of the few workers that start containers.</summary>
    private async Task AwaitPrepared(ContainerRun run)
    {
        Interlocked.Increment(ref _attaching);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(run.Cancel.Token, _closing.Token);
        run.Prepared = Prepare(run.Spec!, either.Token);
        await Task.WhenAny(run.Prepared);
        Enqueue(run);
        Interlocked.Decrement(ref _attaching);
    }

    private async Task<ContainerSpec> Prepare(ContainerSpec spec, CancellationToken cancel)
    {
        // An agent that stops waits only for attachments that began before, so a later one would outlive it.
        cancel.ThrowIfCancellationRequested();
        foreach (var attachment in _attachments)
        {
            if (attachment.Concerns(spec)) spec = await attachment.Attach(spec, cancel);
        }

        return routes?.Concerns(spec) == true ? await routes.Prepare(spec, cancel) : spec;
    }

    private void Enqueue(ContainerRun run)
    {
        if (!_starts.Writer.TryWrite(run))
        {
            const string Message = "The task could not be started: the agent is shutting down";
            _ = End(run, new ContainerTermination(IsLimitation: true, Message, TaskExit.Lost(Message)), null);
        }
    }

    /// <summary>Gives a container more volumes once it runs. If it ends first, its end settles the tasks.</summary>
    public async Task AttachVolumes(AgentAction.Attach attach, string? user, TeamIdentity? team)
    {
        var id = attach.Executor.Container;
        var claims = volumes.Claim(attach.Executor.Sandbox, attach.Volumes);
        if (!_runs.TryGetValue(id, out var run) || await run.Running.Task is not { } container)
        {
            volumes.Detach(id);
            return;
        }

        try
        {
            var mounts = await volumes.Attach(claims, ContainerUserClient.Account(user, team), CancellationToken.None);
            VolumeLinks.VerifyVisible(mounts, container);
            _events.Attached(attach, null);
        }
        catch (Exception e) when (e is VolumeException or ContainerizerException or IOException or UnauthorizedAccessException)
        {
            _events.Attached(attach, $"The task could not be started: {e.Message}");
        }
    }

    public void DetachVolumes(ContainerId id, TaskId task) => volumes.Detach(id, task);

    /// <summary>Reports a failed launch for a container that is never started.</summary>
    public void Refuse(ContainerId id, LaunchFailure failure)
    {
        var end = new ContainerTermination(IsLimitation: true, failure.Message, TaskExit.Lost(failure.Message)) { Code = failure.Code };
        _ = _events.Ended(id, end, null);
    }

    /// <summary>Watches one that a former process of the agent has started.</summary>
    public void Attach(IContainer container, SandboxPath sandbox, IContainerEvents? events = null, bool hasExecutor = false)
    {
        var run = new ContainerRun(container.Id, events ?? _events) { Sandbox = sandbox };
        run.Begun(container);
        _runs.TryAdd(container.Id, run);
        helpers?.Adopt(container.Id);
        if (hasExecutor) OpenSocket(run);
        _ = Watch(run, container);
    }

    /// <summary>Nothing happens if it has ended.</summary>
    public void Kill(ContainerId id, TimeSpan? grace)
    {
        if (_runs.TryGetValue(id, out var run))
        {
            run.Kill(grace);
        }
    }

    /// <summary>Ends a container at once because it has gone beyond a limit. Its tasks fail with the first such message.</summary>
    public void Limit(ContainerId id, string message)
    {
        if (!_runs.TryGetValue(id, out var run) || run.Container is null) return;

        run.Limitation ??= message;
        run.Kill(TimeSpan.Zero);
    }

    /// <summary>The newest size counts.</summary>
    public void Resize(ContainerId id, Resources resources, ResourceLimits limits = default)
    {
        limits = teams?.Resize(id, resources, limits) ?? limits;
        if (_runs.TryGetValue(id, out var run) && run.Resize(resources, limits))
        {
            _ = Apply(run);
        }
    }

    /// <summary>No container starts any more; what is on its way is ended.</summary>
    public async Task Close()
    {
        _starts.Writer.TryComplete();
        await _closing.CancelAsync();
        await _workers;
    }

    public void Dispose() => _closing.Dispose();

    private async Task Work()
    {
        List<Task> slow = [];
        await foreach (var run in _starts.Reader.ReadAllAsync())
        {
            var start = Start(run);
            await LaunchTurn.Hold(start, time);
            slow.Add(start);
            slow.RemoveAll(one => one.IsCompleted);
        }

        await Task.WhenAll(slow);
    }

    private async Task Start(ContainerRun run)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(run.Cancel.Token, _closing.Token);
        try
        {
            either.Token.ThrowIfCancellationRequested();
            run.Events.Starting(run.Id);
            SandboxStore.Create(run.Sandbox!, isLatest: run.Spec!.Parent is null);
            if (run.Spec.HasExecutor) OpenSocket(run);

            if (run.Spec.Container?.TtyInfo is not null) SandboxStore.CreateInput(run.Sandbox!);
            var spec = run.Prepared is { } prepared ? await prepared : run.Spec;
            DemandDisks(run.Spec);
            spec = spec is { SecretsOf: null, Setup: null } ? spec : preparer!.Prepare(spec);
            spec = run.Claims.IsEmpty ? spec : spec with
            {
                PersistentVolumes = await volumes.Attach(run.Claims, ContainerUserClient.AccountOf(run.Spec), either.Token),
            };
            var container = await Launch(spec, either.Token);
            if (run.Begun(container))
            {
                run.Events.Started(container);
            }

            _ = Watch(run, container);
            if (run.BeginResizing())
            {
                await Apply(run);
            }
        }
        catch (OperationCanceledException) when (either.IsCancellationRequested)
        {
            _ = End(run, ContainerTermination.Of(TaskExit.Lost("The container was killed before it started")), null);
        }
        catch (Exception e)
        {
            LogStartFailed(log, run.Id.Value, run.Spec!.FrameworkId.Value, run.Spec.ExecutorId.Value, e.Message, e);
            var lack = teams?.FindLack(run.Id) is { } cause ? $"; {cause}" : "";
            var message = $"The task could not be started: {e.Message}{lack}";
            _ = End(run, new ContainerTermination(IsLimitation: true, message, TaskExit.Lost(message)), null);
        }
    }

    /// <summary>What a task writes to the mount point of a missing disk lands on another disk, where the mount will hide it.</summary>
    private static void DemandDisks(ContainerSpec spec)
    {
        foreach (var mount in spec.Request!.Mounts)
        {
            if (mount.Kind == MountKind.HostPath && MissingDisk.Validate(Path.Combine(spec.Directory, mount.Source)) is { } problem)
                throw new ContainerizerException($"its host path {mount.Source} {problem}");
        }
    }

    /// <summary>For a command task the executor's ID is the task's.</summary>
    private async Task<IContainer> Launch(ContainerSpec spec, CancellationToken cancel)
    {
        using var span = TaskTrace.Start("agent.fork", spec.FrameworkId, new TaskId(spec.ExecutorId.Value));
        var began = Stopwatch.GetTimestamp();
        var container = await containerizer.Launch(spec, cancel);
        instruments.ContainerStart.Record(Stopwatch.GetElapsedTime(began).TotalSeconds);
        return container;
    }

    /// <summary>An executor without the socket still has the agent's address.</summary>
    private void OpenSocket(ContainerRun run)
    {
        if (socket.Open(run.Sandbox!.Directory) is { } failure)
        {
            LogNoSocket(log, run.Id.Value, failure);
        }
    }

    private async Task Watch(ContainerRun run, IContainer container)
    {
        var end = await container.Ended;
        if (run.Limitation is { } limitation) end = end with { IsLimitation = true, Message = limitation };
        if (teams is not null) end = end with { Message = teams.AddQuota(run.Id, end.Message) };
        // Only an external container has no process ID, and only there can a command task have an executor process.
        if (container.Pid is null)
        {
            var marker = Path.Combine(run.Sandbox!.Directory, ExecutorMarker.Name);
            end = end with { ExecutorFailure = OutputFileStore.Tail(marker, 0, ErrorBytesMax) ?? DetectAbsence(run.Sandbox) };
        }

        var errors = !end.IsLimitation && run.Sandbox is { } sandbox && TaskOutcome.WantsReason(end.Exit) ? OutputFileStore.Tail(sandbox.Errors, 0, ErrorBytesMax) : null;
        Interlocked.Increment(ref _releasing);
        var written = End(run, end, errors);
        await written.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // If it could not be written the agent ends, and the next one asks again.
        if (written.IsCompletedSuccessfully)
        {
            await container.Release();
        }

        Interlocked.Decrement(ref _releasing);
    }

    private string? DetectAbsence(SandboxPath sandbox) => external is null ? null : ExecutorAbsence.Detect(
        external.ExecutorPath, external.StartsExecutor, OutputFileStore.Tail(sandbox.Errors, 0, ExecutorAbsence.ErrorBytesMax));

    private async Task End(ContainerRun run, ContainerTermination end, string? errors)
    {
        Interlocked.Increment(ref _attaching);
        if (nested is not null) await nested.EndChildren(run.Id);
        foreach (var attachment in _attachments) await attachment.Detach(run.Id);
        if (helpers is not null) (end, errors) = await helpers.Finish(run.Sandbox!, end, errors);
        Interlocked.Decrement(ref _attaching);
        socket.Close(run.Sandbox!.Directory);
        _runs.TryRemove(run.Id, out _);
        run.Running.TrySetResult(null);
        volumes.Detach(run.Id);
        var written = run.Events.Ended(run.Id, end, errors);
        run.Dispose();
        await written;
    }

    /// <summary>One change is under way at a time, then the newest that came meanwhile.</summary>
    private async Task Apply(ContainerRun run)
    {
        while (run.NextSize() is var (resources, limits))
        {
            try
            {
                (resources, limits) = NestedBudget.OfParent(resources, limits, nested?.SharesOf(run.Id) ?? []);
                await run.Container!.Update(resources, limits, _closing.Token);
                teams?.Count(run.Id);
            }
            catch (Exception e) when (e is ContainerizerException or OperationCanceledException)
            {
                LogResizeFailed(log, run.Id.Value, resources.ToString(), e.Message);
            }
        }
    }
}
