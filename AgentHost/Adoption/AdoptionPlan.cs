using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.FileTrees;
using MesosOrleans.Reservations;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Adoption;

/// <summary>
/// Takes over a Mesos agent's reservations and volumes. Both agents lay volumes out alike, so symbolic links in the new work directory
/// leave the data in place. The links come first and the checkpoint commits the adoption, so a start after a crash repeats it.
/// </summary>
internal sealed class AdoptionPlan
{
    private readonly VolumeLayout _old, _new;
    private readonly ResourceCheckpoint _checkpoint;
    private readonly (string Path, string Target)[] _links;

    public AdoptionPlan(string mesosDirectory, string workDirectory, Resources configured)
    {
        var mesos = new MesosWorkDirectory(mesosDirectory);
        (_old, _new) = (new(mesosDirectory), new(workDirectory));
        _checkpoint = new() { Converted = mesos.ReadConverted(), AdoptedFrom = mesosDirectory };
        // A relative root lies in the work directory, as the volumes of the default disk do.
        var roots = configured.List.Select(entry => entry.Disk?.Source).OfType<DiskSource>()
            .Select(disk => (Path: _new.RootOf(disk), Target: _old.RootOf(disk)));
        _links = [.. roots.Append((Path: _new.DefaultDisk, Target: _old.DefaultDisk)).Distinct()
            .Where(link => Directory.Exists(link.Target) && Mounts.RealPath(link.Path) != Mounts.RealPath(link.Target))];
        var agent = mesos.ReadAgent();
        Problems = [.. FindProblems(mesos, configured, agent?.Resources)];
        Report =
        [
            $"Mesos agent{(agent?.Id is { } id ? $" {id}" : "")} in {mesosDirectory}:",
            .. _checkpoint.Converted.List.Select(Describe).DefaultIfEmpty("  It has no dynamic reservations or volumes."),
        ];
        if (agent?.Resources.Where(entry => entry.Role != "*" || entry.Disk is not null) is { } special && !configured.Contains(special))
        {
            Report.Add($"  Not adopted, because --resources lacks them: static reservations or disks among {special}");
        }

        Report.AddRange(
            from path in _checkpoint.Converted.Volumes.List.Where(volume => !volume.IsShared).Select(_old.DirectoryOf)
            where Directory.Exists(path) && File.GetUnixFileMode(path).HasFlag(UnixFileMode.OtherExecute)
            select $"  Tasks of every user can read {path}; run 'chmod 700' on it unless they need to");
        if (mesos.HasResourceProviders) Report.Add("  Not adopted: the volumes of resource providers (CSI)");
    }

    public List<string> Report { get; }

    public string[] Problems { get; }

    public void Apply(DateTimeOffset now)
    {
        foreach (var (path, target) in _links)
        {
            ResourceCheckpointFile.CreateDurably(Path.GetDirectoryName(path)!);
            if (Directory.Exists(path)) Directory.Delete(path, recursive: false);
            Directory.CreateSymbolicLink(path, target);
            using var parent = DirectoryHandle.Open(Path.GetDirectoryName(path)!);
            parent.Flush();
        }

        // An entry without usage would count as made by the next framework that changes a reservation.
        var usage = new ReservationUsage();
        usage.Observe(_checkpoint.Converted, Resources.Empty, now);
        new ResourceCheckpointFile(_new.WorkDirectory).Write(_checkpoint with { AdoptedAt = now, Usage = usage.All });
    }

    private string Describe(Resource entry) => entry.IsVolume ? $"  volume {entry} at {_old.DirectoryOf(entry)}" : $"  reservation {entry}";

    private IEnumerable<string> FindProblems(MesosWorkDirectory mesos, Resources configured, Resources? former)
    {
        if (mesos.UnfinishedChange is { } target)
        {
            yield return $"Mesos stopped in the middle of an operation and left {target}; start its agent once to finish that";
        }

        if (_checkpoint.ApplyTo(configured) is null)
        {
            yield return $"the reservations need {ResourceCheckpoint.Unconverted(_checkpoint.Converted)}, but this agent has {configured}; "
                + $"give it the --resources of the Mesos agent{(former is null ? "" : $", which had {former}")}";
        }

        foreach (var missing in _checkpoint.Converted.Volumes.List.Select(_old.DirectoryOf).Where(path => !Directory.Exists(path)))
        {
            yield return $"the volume's directory {missing} is missing; mount its disk, or create the directory to adopt an empty volume";
        }

        foreach (var (path, _) in _links.Where(link => Path.Exists(link.Path)))
        {
            if (new DirectoryInfo(path) is not { Exists: true, LinkTarget: null } directory || directory.EnumerateFileSystemInfos().Any())
            {
                yield return $"{path} is in the way of a link to the volumes; give a new --work_dir";
            }
        }
    }
}
