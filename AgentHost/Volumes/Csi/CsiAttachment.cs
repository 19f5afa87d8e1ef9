using System.Text;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Secrets;
using MesosOrleans.ExternalVolumes;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Volumes.Csi;

/// <summary>Gives a container its external volumes as paths of the machine, and undoes that after its end until it has succeeded.</summary>
internal sealed partial class CsiAttachment(
    CsiMounter mounter, CsiUseTable uses, CsiViews views, ClaimClient claims, SecretVault vault, TimeProvider time,
    ILogger<CsiAttachment> log) : IContainerAttachment, IDisposable
{
    /// <summary>A task's end waits so long for the unmount. A replacement then finds the volume free, unless the plugin hangs.</summary>
    private static readonly TimeSpan DetachTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(250), LongestPause = TimeSpan.FromSeconds(15);

    private readonly CancellationTokenSource _stop = new();

    public bool Concerns(ContainerSpec spec) => CsiVolumes.Any(spec.Container);

    public async Task<ContainerSpec> Attach(ContainerSpec spec, CancellationToken cancel)
    {
        if (CsiVolumes.Validate(spec.Container) is { } refusal) throw new ContainerizerException(refusal);

        // Tasks that take their volumes in one order cannot wait for each other.
        var volumes = spec.Container!.Volumes;
        foreach (var volume in CsiVolumes.In(spec.Container).OrderBy(one => one.Source!.Csi!.Name, StringComparer.Ordinal))
        {
            var index = volumes.IndexOf(volume);
            try
            {
                var view = await Attach(spec, volume, index, cancel);
                volumes = volumes.SetItem(index, new() { ContainerPath = volume.ContainerPath, HostPath = view, Mode = volume.Mode });
            }
            catch (Exception e) when (IsFailure(e))
            {
                throw new ContainerizerException($"the external volume '{volume.Source!.Csi!.Name}' cannot be mounted: {e.Message}", e);
            }
        }

        var container = spec.Container with { Volumes = volumes, Raw = [] };
        spec = spec.With(container);
        return spec.External is { Executor.Container: not null } request
            ? spec with { External = request with { Executor = request.Executor with { Container = container } } }
            : spec;
    }

    public async Task Detach(ContainerId container)
    {
        var ended = uses.End(owner => owner == container.Value);
        if (ended.Count == 0)
        {
            RemoveViewsOfNested(container);
            return;
        }

        var undoing = Task.WhenAll(ended.Select(use => Task.Run(() => Undo(use))));
        await undoing.WaitAsync(DetachTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>The agent must register before it can give a claim back, so this does not wait.</summary>
    public Task Recover(IReadOnlySet<ContainerId> known, CancellationToken cancel)
    {
        foreach (var use in uses.End(owner => !known.Contains(new(owner)))) _ = Task.Run(() => Undo(use), CancellationToken.None);
        return Task.CompletedTask;
    }

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
    }

    private static bool IsFailure(Exception e) => e is VolumeException or IOException or UnauthorizedAccessException;

    private static CsiClaim ClaimOf(ContainerSpec spec, Volume volume)
    {
        var csi = volume.Source!.Csi!;

        // The tasks of a group share one publication, and a later task may write. The view keeps a reader from writing.
        var isSharedWithWriters = spec.Parent is not null && csi.Access is (CsiAccess.SingleNodeWriter or CsiAccess.MultiNodeMultiWriter);
        return new()
        {
            Id = Guid.NewGuid(),
            Volume = csi.Name,
            Access = csi.Access,
            Writes = volume.Mode == VolumeMode.Rw || isSharedWithWriters,
            Holder = spec.ExecutorId.Value,
            Role = spec.Request!.Role,
            User = spec.Request.User,
        };
    }

    private async Task<string> Attach(ContainerSpec spec, Volume volume, int index, CancellationToken cancel)
    {
        var user = ContainerUserClient.AccountOf(spec);
        var order = new CsiOrder(volume.Source!.Csi!.StaticProvisioning!, Reveal);
        var wanted = ClaimOf(spec, volume);
        var use = uses.Join(await mounter.Plan(wanted, order, (spec.Parent ?? spec.Id).Value, cancel));
        var claim = use.Record.Claim;
        if (claim.Access != wanted.Access || (wanted.Writes && !claim.Writes))
            throw new VolumeException("another task of the group has it with another access mode, or only for reading; give both the same");

        // The tasks of a group share one publication, which keeps the options of the first.
        if (use.Record.WholeDigest is { } digest && digest != order.WholeDigest(claim.Id))
            throw new VolumeException("another task of the group has it with another context, secret or mount option; give both the same");

        await claims.Take(claim, cancel);
        await mounter.Mount(use, order, _stop.Token).WaitAsync(cancel);

        var isReadOnly = volume.Mode == VolumeMode.Ro;
        var isOnlyWriter = !isReadOnly && claim.Access != CsiAccess.MultiNodeMultiWriter && use.AddWriter() == 1;
        var isOfRoot = FileStatusStore.Of(use.Record.Target)?.UserId == 0;
        var takesOwnership = !isReadOnly && (isOnlyWriter || isOfRoot);

        // Root's files may be older than the cluster's use of the volume.
        var takesFiles = isOnlyWriter && !isOfRoot;
        if (takesOwnership && user is { UserId: not 0 } && !user.MayKeep(use.Record.Target)) Give(use, user, takesFiles);

        uses.Change(use, record => record with { Viewers = [.. record.Viewers.Union([spec.Id.Value])] });
        var name = $"{index}{VolumeLink.SuffixOf(takesOwnership, takesFiles)}";
        return views.Add(spec.Id.Value, user, name, use.Record.Target, isReadOnly);

        string Reveal(SecretReference secret) => Encoding.UTF8.GetString(vault.Read(spec.SecretsOf!, secret));
    }

    /// <summary>A file server may refuse this to root, and the user may be able to write all the same.</summary>
    private void Give(CsiUse use, UserAccount user, bool takesFiles)
    {
        try
        {
            if (takesFiles) OwnerTransfer.Give(use.Record.Target, user.UserId, user.GroupId);
            else UserAccountClient.Give(use.Record.Target, user);
        }
        catch (IOException e)
        {
            LogKeepsOwner(log, use.Volume, e.Message);
        }
    }

    /// <summary>A view that stays is removed with its executor's use.</summary>
    private void RemoveViewsOfNested(ContainerId container)
    {
        try
        {
            views.RemoveAll(container.Value);
        }
        catch (Exception e) when (IsFailure(e))
        {
            LogViewStays(log, container.Value, e.Message);
        }
    }

    private async Task Undo(CsiUse use)
    {
        var stop = _stop.Token;
        var pause = FirstPause;
        string? reason = null;
        while (true)
        {
            try
            {
                await mounter.Undo(use, stop);
                LogFreed(log, use.Volume, use.Record.Claim.Holder);
                return;
            }
            catch (Exception e) when (IsFailure(e))
            {
                if (e.Message != reason) LogNotFreed(log, use.Volume, use.Record.Claim.Holder, e.Message);
                reason = e.Message;
            }

            await Task.Delay(pause, time, stop);
            pause = TimeSpan.FromTicks(Math.Min(2 * pause.Ticks, LongestPause.Ticks));
        }
    }

    [LoggerMessage(7851, LogLevel.Information, "The external volume {Volume} is free of {Holder}")]
    private static partial void LogFreed(ILogger log, string volume, string holder);

    [LoggerMessage(7852, LogLevel.Warning, "The external volume {Volume} is not free of {Holder} yet, so the agent tries again: {Reason}")]
    private static partial void LogNotFreed(ILogger log, string volume, string holder, string reason);

    [LoggerMessage(7853, LogLevel.Warning, "The external volume {Volume} keeps its owner: {Reason}")]
    private static partial void LogKeepsOwner(ILogger log, string volume, string reason);

    [LoggerMessage(7854, LogLevel.Warning, "The external volumes of container {Container} stay mounted until its executor ends: {Reason}")]
    private static partial void LogViewStays(ILogger log, string container, string reason);
}
