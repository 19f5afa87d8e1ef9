using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using MesosOrleans.Reservations;

namespace MesosOrleans.AgentHost.Volumes;

/// <summary>The file of a <see cref="ResourceCheckpoint"/>. Unlike the other checkpoints it is flushed, to outlive a reboot.</summary>
internal sealed class ResourceCheckpointFile(string workDirectory)
{
    private const int MinSpareBytes = 64 * 1024;

    public string FullName { get; } = Path.Combine(new CheckpointLayout(workDirectory).Meta, "resources", "resources.state");

    // A volume can fill the disk, and only a DESTROY frees it. This file holds the space that saving the DESTROY needs.
    private string Spare => Path.ChangeExtension(FullName, "spare");

    /// <exception cref="VolumeException">The file is damaged. An agent that went on would give the volumes' disks to others.</exception>
    public ResourceCheckpoint Read()
    {
        try
        {
            return !Path.Exists(FullName) ? ResourceCheckpoint.Empty : CheckpointFrame.Read(File.ReadAllBytes(FullName)) switch
            {
                CheckpointReading.Whole { Kind: CheckpointKind.Resources, Payload: var payload } =>
                    CheckpointCodecStore.Message<ResourceCheckpoint>(payload),
                CheckpointReading.Bad bad => throw new InvalidDataException(bad.Reason),
                _ => throw new InvalidDataException("it is incomplete"),
            };
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            throw new VolumeException($"the record of reservations and volumes {FullName} cannot be read: {e.Message}. Restore it, or "
                + "delete it and create the volumes again with their roles and IDs, which keeps their data", e);
        }
    }

    public void Write(ResourceCheckpoint checkpoint)
    {
        var frame = CheckpointCodecStore.Frame(CheckpointKind.Resources, checkpoint);
        var path = Path.GetDirectoryName(FullName)!;
        CreateDurably(path);
        using var directory = DirectoryHandle.Open(path);
        if (!DiskSpace.TryWrite(() => CheckpointFileStore.Replace(FullName, frame, flushes: true)))
        {
            File.Delete(Spare);
            CheckpointFileStore.Replace(FullName, frame, flushes: true);
        }

        try
        {
            directory.Flush();
        }
        catch (IOException e)
        {
            // Either version may be on the disk, so neither success nor failure may be reported. The next start reads which it is.
            Environment.FailFast($"{path} cannot be flushed: {e.Message}");
        }

        KeepSpare(2 * frame.Length);
    }

    /// <summary>Creates a directory and its parents, and flushes each new entry.</summary>
    public static void CreateDurably(string directory)
    {
        if (Directory.Exists(directory)) return;
        CreateDurably(Path.GetDirectoryName(directory)!);
        Directory.CreateDirectory(directory, Hosting.PrivateDirectory.Passable);
        using var parent = DirectoryHandle.Open(Path.GetDirectoryName(directory)!);
        parent.Flush();
    }

    private void KeepSpare(int bytes)
    {
        try
        {
            if (FileStatusStore.Of(Spare)?.Size >= Math.Max(bytes, MinSpareBytes)) return;
            File.WriteAllBytes(Spare, new byte[bytes + MinSpareBytes]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The checkpoint is saved, and the next write tries again.
        }
    }
}
