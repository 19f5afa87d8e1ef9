using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.FileTrees;
using MesosOrleans.Reservations;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Volumes;

/// <summary>
/// The agent's reservations and volumes on disk. A directory is made before the checkpoint names its volume, and is emptied only while the
/// checkpoint names its DESTROY. A crash therefore leaves at most an empty directory, or an erasure that the next process finishes.
/// </summary>
internal sealed partial class VolumeStore : IResourceStore, IDisposable
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode Readable =
        Private | UnixFileMode.GroupRead | UnixFileMode.GroupExecute | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;

    private static readonly TimeSpan EraseRetryInterval = TimeSpan.FromSeconds(5);

    private readonly VolumeLayout _layout;
    private readonly VolumeHandover _handover;
    private readonly Resources _configured;
    private readonly ResourceCheckpointFile _file;
    private readonly DiskRoots _roots;
    private readonly VolumeAttachments _attachments;
    private readonly TimeProvider _time;
    private readonly ILogger _log;

    /// <exception cref="VolumeException">The agent must not start.</exception>
    public VolumeStore(
        string workDirectory, Resources configured, VolumeAttachments attachments, TimeProvider time, ILogger<VolumeStore> log)
    {
        (_layout, _file) = (new(workDirectory), new(workDirectory));
        _handover = new(workDirectory);
        (_configured, _attachments, _time, _log) = (configured, attachments, time, log);
        Checkpoint = _file.Read();
        if (Checkpoint.ApplyTo(configured) is null)
        {
            var stored = Checkpoint.Converted + Resources.Of([.. Checkpoint.Erasing]);
            throw new VolumeException($"Checkpointed resources {stored} are incompatible with agent resources {configured}. "
                + $"Start with the former --resources and unreserve them, or delete {_file.FullName}, which keeps the volumes' data");
        }

        _roots = new DiskRoots(_layout, configured, Checkpoint.AdoptedFrom);
        DiskRoots.Record(_layout, configured, Checkpoint.AdoptedFrom);
        attachments.SetErasing(Checkpoint.Erasing.Select(_layout.DirectoryOf));
        foreach (var directory in VolumesOf(Checkpoint).Keys.Where(directory => !Directory.Exists(directory)))
        {
            LogMissing(log, directory);
        }
    }

    public ResourceCheckpoint Checkpoint { get; private set; }

    /// <summary>The agent's resources with its reservations and volumes.</summary>
    public Resources Total => Checkpoint.ApplyTo(_configured)!.Value;

    public void Save(ResourceCheckpoint checkpoint)
    {
        try
        {
            var (before, after) = (VolumesOf(Checkpoint), VolumesOf(checkpoint));
            var erasing = checkpoint.Erasing.Select(_layout.DirectoryOf).ToHashSet();
            foreach (var erased in Checkpoint.Erasing.Where(volume => !erasing.Contains(_layout.DirectoryOf(volume))))
            {
                Retire(erased);
                before.Remove(_layout.DirectoryOf(erased));
            }

            foreach (var (directory, volume) in after.Where(one => !before.ContainsKey(one.Key) && !erasing.Contains(one.Key)))
            {
                ResourceCheckpointFile.CreateDurably(directory);

                // The disk's last user may have left itself an entry, if an earlier release has emptied the disk.
                if (IsMount(volume)) AccessControlList.Clear(directory);
                if (Environment.IsPrivilegedProcess || !IsMount(volume))
                    File.SetUnixFileMode(directory, volume.IsShared ? Readable : Private);
            }

            _file.Write(checkpoint);
            Checkpoint = checkpoint;
            _attachments.SetErasing(erasing);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNotSaved(_log, e.Message);
            throw new IOException(e.Message, e);
        }
    }

    public async Task Erase(Resources volumes)
    {
        foreach (var volume in volumes.List)
        {
            var directory = _layout.DirectoryOf(volume);
            await _attachments.WhenUnused(directory);
            LogErasing(_log, directory);
            // A large volume would hold a thread of the pool for minutes.
            while (!await Task.Factory.StartNew(
                () => TryEmpty(directory, IsMount(volume)), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))
            {
                await Task.Delay(EraseRetryInterval, _time);
            }
        }
    }

    public void Dispose() => _roots.Dispose();

    private static bool IsMount(Resource volume) => volume.Disk?.Source?.Type == DiskSourceType.Mount;

    private Dictionary<string, Resource> VolumesOf(ResourceCheckpoint checkpoint) =>
        checkpoint.Converted.Volumes.List.ToDictionary(_layout.DirectoryOf);

    /// <summary>Removes an emptied directory. The root of a MOUNT disk stays, but its last user loses it.</summary>
    private void Retire(Resource volume)
    {
        var directory = _layout.DirectoryOf(volume);
        _handover.Forget(directory);
        if (!Directory.Exists(directory)) return;
        if (!IsMount(volume))
        {
            Directory.Delete(directory);
            using var parent = DirectoryHandle.Open(Path.GetDirectoryName(directory)!);
            parent.Flush();
        }
        else if (Environment.IsPrivilegedProcess)
        {
            UserAccountClient.Give(Mounts.RealPath(directory), new UserAccount("root", 0, 0, []));
        }
    }

    /// <summary>The root of a MOUNT disk goes to the next team, so its last user must not be able to put anything there.</summary>
    private static void Close(string directory)
    {
        UserAccountClient.Give(directory, new UserAccount("root", 0, 0, []));
        AccessControlList.Clear(directory);
        File.SetUnixFileMode(directory, Private);
    }

    private bool TryEmpty(string directory, bool isMount)
    {
        try
        {
            if (!Directory.Exists(directory)) return true;

            if (isMount && Environment.IsPrivilegedProcess) Close(Mounts.RealPath(directory));
            TreeEraser.Empty(directory);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNotErased(_log, directory, e.Message);
            return false;
        }
    }

    [LoggerMessage(702, LogLevel.Error, "The directory {Directory} of a persistent volume is missing, so its tasks will fail")]
    private static partial void LogMissing(ILogger log, string directory);

    [LoggerMessage(703, LogLevel.Error, "Reservations and volumes cannot be saved: {Reason}")]
    private static partial void LogNotSaved(ILogger log, string reason);

    [LoggerMessage(704, LogLevel.Information, "Erasing the destroyed volume {Directory}")]
    private static partial void LogErasing(ILogger log, string directory);

    [LoggerMessage(705, LogLevel.Error, "The destroyed volume {Directory} cannot be erased yet, so its disk is not offered: {Reason}")]
    private static partial void LogNotErased(ILogger log, string directory, string reason);
}
