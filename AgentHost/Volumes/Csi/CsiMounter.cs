using System.Security.Cryptography;
using System.Text;
using MesosOrleans.AgentHost.Secrets;
using MesosOrleans.ExternalVolumes;

namespace MesosOrleans.AgentHost.Volumes.Csi;

/// <summary>The plugins of this agent, and where they mount unless they name a place.</summary>
internal sealed record CsiSettings(IReadOnlyDictionary<string, CsiPluginClient> Plugins, string DefaultRoot, string BootId);

/// <summary>Takes a use through its steps, which are to claim, stage and publish, and back.</summary>
internal sealed class CsiMounter(CsiSettings settings, CsiUseTable uses, CsiViews views, ClaimClient claims, TimeProvider time)
{
    /// <summary>Asks the plugin first, so that one which is down or unfit leaves no claim behind.</summary>
    public async Task<CsiRecord> Plan(CsiClaim claim, CsiOrder order, string owner, CancellationToken cancel)
    {
        var plugin = PluginOf(claim.Volume.Split('/')[0]);
        if (await plugin.Attaches(cancel))
        {
            throw new VolumeException($"the plugin '{plugin.Config.Name}' needs ControllerPublishVolume, but attaching disks is not "
                + "supported; use a plugin that mounts over the network");
        }

        // A volume's ID may have any characters, and be longer than a file's name.
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(claim.Volume)), 0, 16);
        var folder = Path.Combine(plugin.Config.TargetRoot ?? settings.DefaultRoot, hash);
        var staging = await plugin.Stages(cancel) ? Path.Combine(folder, "staging") : null;
        return new(claim, owner, settings.BootId, staging, Path.Combine(folder, $"target-{Guid.NewGuid():N}"))
        {
            StageDigest = order.StageDigest(claim.Id),
            WholeDigest = order.WholeDigest(claim.Id),
        };
    }

    /// <summary>
    /// Stages again for every use, because a failed unstage or a restarted plugin may have undone it. A task's kill must not cancel this,
    /// or the plugin could finish a mount after it has answered the call that undoes it.
    /// </summary>
    public async Task Mount(CsiUse use, CsiOrder order, CancellationToken stop)
    {
        var plugin = PluginOf(use.Plugin);
        var record = use.Record;
        await use.Turn.WaitAsync(stop);
        try
        {
            if (use.IsEnded) return;

            RefuseOtherOptions(use, order);
            Advance(use, CsiStep.Stage);
            CreateFolder(record);
            if (record.Staging is { } staging)
            {
                Directory.CreateDirectory(staging);
                await plugin.Stage(order, staging, stop);
            }

            Advance(use, CsiStep.Publish);
            if (plugin.Config.NeedsTarget) Directory.CreateDirectory(record.Target);
            await plugin.Publish(order, record.Staging, record.Target, isReadOnly: !record.Claim.Writes, stop);
        }
        finally
        {
            EndCall(use, stop);
        }

        // The task would otherwise write to the machine's own disk, and nobody would notice.
        if (!Mounts.IsMountPoint(record.Target))
        {
            throw new VolumeException($"the plugin '{use.Plugin}' has answered, but the agent sees no mount at {record.Target}; "
                + "if the plugin runs in a container, share that directory with it in both directions");
        }
    }

    /// <summary>Undoes what is left of an ended use. After a failure, the caller repeats it.</summary>
    public async Task Undo(CsiUse use, CancellationToken stop)
    {
        // A reboot proves the unmount, so the claim need not wait for a plugin that starts late or never.
        if (IsVoid(use.Record)) await claims.Ask(ClaimChange.GiveBack, use.Record.Claim);

        await use.Turn.WaitAsync(stop);
        try
        {
            if (MayStillMount(use.Record)) throw new VolumeException($"the plugin '{use.Plugin}' may still be mounting it");

            foreach (var container in use.Record.Viewers) views.RemoveAll(container);
            if (use.Record.Step == CsiStep.Publish) await Unpublish(use, stop);
            if (use.Record.Step == CsiStep.Stage) await Unstage(use, stop);
        }
        finally
        {
            use.Turn.Release();
        }

        await claims.GiveBack(use.Record.Claim);
        uses.Remove(use);
    }

    /// <summary>Whether the machine has rebooted since the use began. Some file systems mount themselves again at a boot.</summary>
    public bool IsVoid(CsiRecord record) => record.BootId != settings.BootId
        && !Mounts.IsMountPoint(record.Target) && (record.Staging is null || !Mounts.IsMountPoint(record.Staging));

    private static string FolderOf(CsiRecord record) => Path.GetDirectoryName(record.Target)!;

    private static void CreateFolder(CsiRecord record)
    {
        Hosting.PrivateDirectory.CreatePassable(Path.GetDirectoryName(FolderOf(record))!);
        Directory.CreateDirectory(FolderOf(record), SecretVault.Private);
    }

    private static void ConfirmUnmount(CsiUse use, string path)
    {
        if (Mounts.IsMountPoint(path)) throw new VolumeException($"the plugin '{use.Plugin}' has answered, but {path} is still mounted");

        RemoveIfEmpty(path);
    }

    /// <summary>Whatever a plugin has left in a directory may be data, so it stays.</summary>
    private static void RemoveIfEmpty(string directory)
    {
        if (Directory.Exists(directory) && !Directory.EnumerateFileSystemEntries(directory).Any()) Directory.Delete(directory);
    }

    private CsiPluginClient PluginOf(string name) => settings.Plugins.GetValueOrDefault(name)
        ?? throw new VolumeException($"the agent has no plugin '{name}'; add it to --csi_plugin_config_dir");

    /// <summary>A volume has one staging on a machine, and a plugin answers OK to a second call without reading its options.</summary>
    private void RefuseOtherOptions(CsiUse use, CsiOrder order)
    {
        if (use.Record.Staging is not { } staging) return;

        var sharers = uses.Where(other => other != use && other.Record.Staging == staging && other.Record.Step != CsiStep.Claim);
        foreach (var other in sharers.ConvertAll(one => one.Record))
        {
            if (other.StageDigest is null || other.StageDigest == order.StageDigest(other.Claim.Id) || IsVoid(other)) continue;

            // The holder may be another team's.
            throw new VolumeException("this machine has it mounted with another volumeContext, nodeStageSecret, fsType or mountFlags, "
                + "and the plugin would ignore the new ones; stop all that use it here first, as by scaling a service to 0 and back");
        }
    }

    private void Advance(CsiUse use, CsiStep step)
    {
        var deadline = time.GetUtcNow() + GrpcClient.CallTimeout;
        uses.Change(use, record => record.Step < step ? record with { Step = step, CallDeadline = deadline } : record);
    }

    private void EndCall(CsiUse use, CancellationToken stop)
    {
        try
        {
            if (!stop.IsCancellationRequested) uses.Change(use, record => record with { CallDeadline = null });
        }
        finally
        {
            use.Turn.Release();
        }
    }

    /// <summary>A plugin goes on with the call of an agent that has ended, and not every plugin makes the next call wait.</summary>
    private bool MayStillMount(CsiRecord record)
    {
        var path = record.Step == CsiStep.Publish ? record.Target : record.Staging;
        var isCalled = record.BootId == settings.BootId && time.GetUtcNow() < record.CallDeadline;
        return isCalled && path is not null && !Mounts.IsMountPoint(path);
    }

    private async Task Unpublish(CsiUse use, CancellationToken stop)
    {
        await PluginOf(use.Plugin).Unpublish(use.VolumeId, use.Record.Target, stop);
        ConfirmUnmount(use, use.Record.Target);
        uses.Change(use, record => record with { Step = CsiStep.Stage, CallDeadline = null });
    }

    private async Task Unstage(CsiUse use, CancellationToken stop)
    {
        if (!LeavesStagingToOthers(use))
        {
            if (use.Record.Staging is { } staging)
            {
                await PluginOf(use.Plugin).Unstage(use.VolumeId, staging, stop);
                ConfirmUnmount(use, staging);
            }

            RemoveIfEmpty(FolderOf(use.Record));
        }

        uses.Change(use, record => record with { Step = CsiStep.Claim, CallDeadline = null });
    }

    /// <summary>A use from before a reboot may have given its claim back, so a newer one must not leave the unmount to it.</summary>
    private bool LeavesStagingToOthers(CsiUse use)
    {
        var others = uses.Where(other => other != use && FolderOf(other.Record) == FolderOf(use.Record));
        var staged = others.FindAll(other => other.Record.Step != CsiStep.Claim);
        return use.Record.BootId == settings.BootId ? staged.Exists(other => other.Record.BootId == settings.BootId) : staged.Count > 0;
    }
}
