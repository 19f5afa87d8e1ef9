using MesosOrleans.AgentHost.Sandboxes;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>
/// Blocks that an agent sets aside while a team has a volume on its disk. A volume can fill the disk between two looks, and the end of
/// its task frees nothing. The other teams then get this room.
/// </summary>
internal sealed class DiskReserve(TeamDiskSettings settings)
{
    private const long MaxBytes = 256 << 20;

    private readonly string _file = Path.Combine(TeamDirectory.FolderIn(settings.WorkDirectory), "reserve");
    private readonly Lock _gate = new();

    /// <summary>The team stays stopped up to half the headroom, so the freed room must be less.</summary>
    public static long BytesOn(DiskState disk) => Math.Min(MaxBytes, disk.Headroom / 4);

    public void Keep(DiskState disk)
    {
        lock (_gate)
        {
            if (!disk.IsGettingFull && !File.Exists(_file)) DiskSpace.TryWrite(() => Create(BytesOn(disk)));
        }
    }

    /// <summary>Returns false if nothing was set aside.</summary>
    public bool Release()
    {
        lock (_gate)
        {
            var isKept = File.Exists(_file);
            if (isKept) File.Delete(_file);
            return isKept;
        }
    }

    private void Create(long bytes)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_file)!);
        File.OpenHandle(_file, FileMode.Create, FileAccess.Write, preallocationSize: bytes).Dispose();
    }
}
