using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>Says which replaced volumes keep a machine in the cluster, and how to remove them.</summary>
internal static class ReplacedVolumeText
{
    /// <summary>Returns null if none of the volumes is a replaced one.</summary>
    /// <param name="host">The machine.</param>
    /// <param name="volumes">All of its volumes.</param>
    /// <param name="findReplaced">The last task of a replaced volume, or null for any other.</param>
    public static string? OfMachine(string host, Resources volumes, Func<Resource, ServiceTask?> findReplaced)
    {
        var data = volumes.List.Where(volume => !VolumeMarks.IsMark(volume)).ToList();
        List<string> commands = [];
        foreach (var volume in data)
        {
            if (findReplaced(volume) is not { } task) continue;

            var id = ProblemRules.Quote(volume.Disk!.Persistence!.Id);
            commands.Add($"for {task.ServiceId[1..]}#{task.Index ?? 0}, run: mesos volumes destroy {id}");
        }

        if (commands is []) return null;

        var other = data.Find(volume => findReplaced(volume) is null);
        var rest = other is null ? "" : $"It also has the volume {other.Role}/{other.Disk!.Persistence!.Id}, whose data must move. ";
        return $"{host} has replaced volumes, which hold old data of copies that have newer ones. {rest}"
            + $"To remove the old data {string.Join("; ", commands)}";
    }
}
