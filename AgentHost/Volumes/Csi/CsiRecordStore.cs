using System.Text.Json;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Serialization;
using MesosOrleans.ExternalVolumes;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Volumes.Csi;

/// <summary>The furthest step that may have happened. The agent stores it before it takes it, and until it is undone.</summary>
internal enum CsiStep
{
    Claim,
    Stage,
    Publish,
}

/// <summary>One use of an external volume, with all that undoing it needs. It has no secrets, mount flags or context.</summary>
/// <param name="Claim">What the masters are told.</param>
/// <param name="Owner">The container whose end ends the use. The tasks of a group share their executor's use.</param>
/// <param name="BootId">A reboot ends all mounts.</param>
/// <param name="Staging">Where the plugin stages the volume for the whole machine. Null if it does not stage.</param>
/// <param name="Target">Where the plugin publishes the volume for this use.</param>
internal sealed record CsiRecord(CsiClaim Claim, string Owner, string BootId, string? Staging, string Target)
{
    public CsiStep Step { get; init; }

    /// <summary>When the call of <see cref="Step"/> times out. Null once it has returned.</summary>
    public DateTimeOffset? CallDeadline { get; init; }

    /// <summary>The containers that may have a view of the volume.</summary>
    public string[] Viewers { get; init; } = [];

    /// <summary><see cref="CsiOrder.StageDigest"/> with the claim's ID as its salt. Null if the options are not known.</summary>
    public string? StageDigest { get; init; }

    /// <summary>The same for <see cref="CsiOrder.WholeDigest"/>.</summary>
    public string? WholeDigest { get; init; }
}

/// <summary>Keeps a file for each use in <c>meta/csi</c>. The files outlive a reboot and the agent's ID, as the claims do.</summary>
internal sealed class CsiRecordStore(string root)
{
    /// <exception cref="VolumeException">A file is damaged.</exception>
    public List<CsiRecord> ReadAll() => Directory.Exists(root) ? [.. Directory.GetFiles(root, "*.json").Select(Read)] : [];

    /// <summary>Returns when the record is on the disk.</summary>
    public void Write(CsiRecord record)
    {
        ResourceCheckpointFile.CreateDurably(root);
        var json = JsonSerializer.SerializeToUtf8Bytes(record, AgentFilesJson.Default.CsiRecord);
        CheckpointFileStore.Replace(PathOf(record), json, flushes: true);
        using var directory = DirectoryHandle.Open(root);
        directory.Flush();
    }

    public void Remove(CsiRecord record) => File.Delete(PathOf(record));

    private static CsiRecord Read(string path)
    {
        try
        {
            var record = JsonSerializer.Deserialize(File.ReadAllBytes(path), AgentFilesJson.Default.CsiRecord);
            return record is { Claim: not null, Target: not null } ? record : throw new JsonException("it is incomplete");
        }
        catch (JsonException e)
        {
            throw new VolumeException($"the record of an external volume {path} cannot be read: {e.Message}. "
                + "Unmount the volume, delete the file, and end its claim with 'mesos volumes release'", e);
        }
    }

    private string PathOf(CsiRecord record) => Path.Combine(root, $"{record.Claim.Id}.json");
}
