using MesosOrleans.Launcher;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.VolumeHelpers;

/// <summary>Measures a volume before its backup.</summary>
internal static class VolumeSurvey
{
    /// <summary>A wipe may spare a few small files, so a volume is as old as the oldest tenth of its bytes.</summary>
    private const int OldestPart = 10;

    private const int InlineBytes = 4096;

    /// <exception cref="IOException">The user cannot read a file. restic would save a snapshot without it.</exception>
    public static SnapshotVolume Measure(string volume, string containerPath)
    {
        var user = Native.geteuid();
        List<(long Born, long Bytes)> files = [];
        foreach (var entry in TreeWalk.Of(volume).Where(entry => entry.IsFile))
        {
            var isSurelyReadable = user == 0 || (entry.Status.UserId == user && entry.Status.Mode.HasFlag(UnixFileMode.UserRead));
            if (!isSurelyReadable) DemandReadable(entry, containerPath);

            // Holes are no data. A small file may have no block of its own.
            var bytes = Math.Min(entry.Status.Size, (long)entry.Status.AllocatedBytes + InlineBytes);
            files.Add((entry.Status.BornNanoseconds, bytes));
        }

        var total = files.Sum(file => file.Bytes);
        return new(containerPath, total, BirthOf(files, total));
    }

    private static void DemandReadable(TreeEntry entry, string containerPath)
    {
        const int Denied = 13;
        try
        {
            entry.Parent.OpenFile(entry.Name).Dispose();
        }
        catch (IOException e)
        {
            // A file that has vanished is no fault, and restic reports anything else.
            if (e.HResult == Denied)
                throw new IOException($"the service's user cannot read {containerPath}/{entry.Path}: permission denied");
        }
    }

    private static DateTimeOffset? BirthOf(List<(long Born, long Bytes)> files, long total)
    {
        files.Sort();
        long seen = 0;
        foreach (var (born, bytes) in files.Where(file => file.Bytes > 0))
        {
            seen += bytes;
            if (seen * OldestPart < total) continue;

            return born == 0 ? null : DateTimeOffset.UnixEpoch.AddTicks(born / TimeSpan.NanosecondsPerTick);
        }

        return null;
    }
}
