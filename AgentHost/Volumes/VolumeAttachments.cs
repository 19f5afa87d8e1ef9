using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Volumes;

/// <summary>
/// Knows which container has which volume. The masters free a volume as soon as its framework is removed, while its task may still be
/// shutting down. So the agent itself keeps two rules: a volume that is not shared has one container at a time, and no container has a
/// directory while it is erased. A caller announces its claims in the machine's order, and attaches them later from any thread.
/// </summary>
internal sealed partial class VolumeAttachments(VolumeLinks links, VolumeHandover handover, ILogger<VolumeAttachments> log)
{
    private readonly Lock _gate = new();
    private readonly List<VolumeClaim> _claims = [];

    /// <summary>The directories whose files are going to a new user. That goes on even if the claim ends meanwhile.</summary>
    private readonly HashSet<string> _changingOwner = [];

    private HashSet<string> _erasing = [];
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ImmutableArray<VolumeClaim> Claim(SandboxPath sandbox, ImmutableArray<VolumeUse> uses)
    {
        ImmutableArray<VolumeClaim> claims = [.. uses.Select(use => new VolumeClaim(sandbox, use))];
        lock (_gate) _claims.AddRange(claims);
        return claims;
    }

    /// <summary>Takes over the volumes of the containers that outlived a former agent process.</summary>
    public void Recover(IReadOnlyCollection<(SandboxPath Sandbox, VolumeUse Use)> live)
    {
        lock (_gate) _claims.AddRange(live.Select(one => new VolumeClaim(one.Sandbox, one.Use) { IsAttached = true }));
        links.RemoveAllBut(live);
    }

    /// <summary>Waits until the volumes are free, and links them. Returns the mounts that a container with an image needs.</summary>
    /// <exception cref="VolumeException">The message is for the task's owner.</exception>
    public async Task<ImmutableArray<Volume>> Attach(ImmutableArray<VolumeClaim> claims, UserAccount? user, CancellationToken cancel)
    {
        ImmutableArray<Volume> mounts;
        List<VolumeClaim> handedOver;
        while (true)
        {
            Task changed;
            lock (_gate)
            {
                claims = claims.RemoveAll(claim => !_claims.Contains(claim));
                if (claims.FirstOrDefault(claim => MustWait(claim) || IsHeldByFormerOwner(claim, user)) is not { } waiting)
                {
                    mounts = [.. claims.Select(claim => Link(claim, user)).OfType<Volume>()];
                    handedOver = user is null ? [] : [.. claims.Where(claim => claim.Use.TakesFiles)];
                    _changingOwner.UnionWith(handedOver.Select(claim => claim.Use.Directory));
                    break;
                }

                LogWaiting(log, waiting.Sandbox.Container.Value, waiting.Use.Id);
                changed = _changed.Task;
            }

            await changed.WaitAsync(cancel);
        }

        if (user is not null) await HandOver(handedOver, user);
        return mounts;
    }

    /// <summary>Ends the claims of a task, or with null those of the whole container.</summary>
    public void Detach(ContainerId container, TaskId? task = null)
    {
        lock (_gate)
        {
            foreach (var claim in _claims.FindAll(one => one.Sandbox.Container == container && (task is null || one.Use.Task == task)))
            {
                _claims.Remove(claim);
                try
                {
                    if (claim.IsAttached && !HasTwin(claim)) links.Remove(claim.Sandbox, claim.Use);
                }
                catch (Exception e) when (e is IOException or UnauthorizedAccessException)
                {
                    LogLinkStays(log, claim.Use.Id, container.Value, e.Message);
                }

                Signal();
            }
        }
    }

    /// <summary>Keeps new containers out of exactly these directories.</summary>
    public void SetErasing(IEnumerable<string> directories)
    {
        lock (_gate)
        {
            _erasing = [.. directories];
            Signal();
        }
    }

    public async Task WhenUnused(string directory)
    {
        while (true)
        {
            Task changed;
            lock (_gate)
            {
                if (!Holders(directory).Any() && !_changingOwner.Contains(directory)) return;
                changed = _changed.Task;
            }

            await changed;
        }
    }

    /// <summary>Waits until no other container has the volume, or is about to get it.</summary>
    public async Task WhenAlone(string directory, ContainerId container, CancellationToken cancel)
    {
        while (true)
        {
            Task changed;
            lock (_gate)
            {
                if (!_claims.Exists(claim => claim.Use.Directory == directory && claim.Sandbox.Container != container)) return;
                changed = _changed.Task;
            }

            await changed.WaitAsync(cancel);
        }
    }

    private IEnumerable<VolumeClaim> Holders(string directory) => _claims.Where(one => one.IsAttached && one.Use.Directory == directory);

    private bool MustWait(VolumeClaim claim) =>
        _erasing.Contains(claim.Use.Directory) || _changingOwner.Contains(claim.Use.Directory)
        || (!claim.Use.IsShared && Holders(claim.Use.Directory).Any(one => !one.Use.IsBorrowed));

    /// <summary>The files of a group's volume must not change their owner under a task that writes them.</summary>
    private bool IsHeldByFormerOwner(VolumeClaim claim, UserAccount? user) =>
        user is not null && claim.Use.TakesFiles && Holders(claim.Use.Directory).Any(one => one.Use.IsOfGroup)
        && FileStatusStore.Behind(claim.Use.Directory)?.UserId != user.UserId;

    // Tasks of one executor may name a shared volume at the same place, and then share the link.
    private bool HasTwin(VolumeClaim claim) => Holders(claim.Use.Directory)
        .Any(one => one != claim && one.Sandbox == claim.Sandbox && one.Use == claim.Use with { Task = one.Use.Task });

    private Volume? Link(VolumeClaim claim, UserAccount? user)
    {
        var use = claim.Use;
        var takesOwnership = !use.IsShared
            || (!use.IsReadOnly && !use.IsBorrowed && Holders(use.Directory).All(one => one.Use.IsReadOnly));
        claim.IsAttached = true;
        if (HasTwin(claim)) return null;
        try
        {
            if (!use.IsShared) handover.NoteUse(use.Directory, user);

            var link = links.Add(claim.Sandbox, use, user, takesOwnership);
            var mode = use.IsReadOnly || use.IsReadOnlyInImage ? VolumeMode.Ro : VolumeMode.Rw;
            return new Volume { HostPath = link, ContainerPath = link, Mode = mode };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Undo a half-made link now, so that no other task takes it for a whole one.
            Detach(claim.Sandbox.Container, use.Task);
            throw new VolumeException($"the persistent volume '{use.Id}' cannot appear at '{use.Place}': {e.Message}", e);
        }
    }

    /// <summary>A large volume takes minutes, so this runs outside the lock.</summary>
    private async Task HandOver(List<VolumeClaim> claims, UserAccount user)
    {
        try
        {
            foreach (var claim in claims)
            {
                await Give(claim, user);
            }
        }
        finally
        {
            lock (_gate)
            {
                _changingOwner.ExceptWith(claims.Select(claim => claim.Use.Directory));
                Signal();
            }
        }
    }

    private async Task Give(VolumeClaim claim, UserAccount user)
    {
        try
        {
            await handover.Give(claim.Use.Directory, user, claim.Use.IsOfGroup || claim.Use.IsOfHolder);
        }
        catch (IOException e)
        {
            Detach(claim.Sandbox.Container, claim.Use.Task);
            throw new VolumeException($"the persistent volume '{claim.Use.Id}' cannot be given to the user '{user.Name}': {e.Message}", e);
        }
    }

    private void Signal()
    {
        _changed.SetResult();
        _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    [LoggerMessage(700, LogLevel.Information, "Container {Container} waits for volume {Volume}, which is still in use or being erased")]
    private static partial void LogWaiting(ILogger log, string container, string volume);

    [LoggerMessage(701, LogLevel.Warning, "The link to volume {Volume} of container {Container} cannot be removed: {Reason}")]
    private static partial void LogLinkStays(ILogger log, string volume, string container, string reason);
}

/// <summary>One container's claim to a volume. Only <see cref="VolumeAttachments"/> changes it.</summary>
internal sealed class VolumeClaim(SandboxPath sandbox, VolumeUse use)
{
    public SandboxPath Sandbox => sandbox;

    public VolumeUse Use => use;

    public bool IsAttached { get; set; }
}
