using MesosOrleans.Linux;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Volumes;

/// <summary>
/// Remembers in which team's user namespace a volume was last used. Its files may then belong to any ID of that team's range, and a
/// task outside that namespace must be given them.
/// </summary>
internal sealed class TeamUseMarks(string workDirectory)
{
    /// <summary>The file's length is the number of the range, because a length needs no room on a full disk.</summary>
    public void Set(string volume, uint firstId)
    {
        var mark = PathOf(volume);
        Hosting.PrivateDirectory.CreatePassable(Path.GetDirectoryName(mark)!);
        using var file = File.OpenWrite(mark);
        file.SetLength(firstId / TeamIds.RangeSize);
    }

    /// <summary>Returns the first ID of the range, or null.</summary>
    public uint? Find(string volume) =>
        new FileInfo(PathOf(volume)) is { Exists: true, Length: > 0 } mark ? (uint)mark.Length * TeamIds.RangeSize : null;

    public void Remove(string volume)
    {
        if (File.Exists(PathOf(volume))) File.Delete(PathOf(volume));
    }

    private string PathOf(string volume) =>
        Path.Combine(workDirectory, "volumes", "used-by-team", Path.GetFileName(VolumeLink.RootUseMark(workDirectory, volume)));
}
