using System.Formats.Tar;
using System.Globalization;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.FileTrees;
using MesosOrleans.Launcher;
using MesosOrleans.Protocol;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.ExternalContainerizer.Host;

/// <summary>
/// Fills an empty volume from an archive of the image's directory, as Docker does for a new volume. The files are unpacked beside the
/// data and moved in afterwards, so the next launch finishes or repeats what a crash has interrupted. A member's volume is written with
/// the member's rights, and gets only the files that the member could read in the image.
/// </summary>
internal sealed class VolumeSeeder(ContainerPlan plan, VolumeSeed seed, string workDirectory)
{
    private const int ExclusiveLock = 2;

    /// <summary>Volumes share this many locks, so that none has to be removed with its volume.</summary>
    private const int LockCount = 256;

    private const UnixFileMode Permissions = (UnixFileMode)0x1FF;
    private const UnixFileMode OfOwner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly RawName Data = RawName.Of(SharedMount.DataDirectory), Self = RawName.Of(".");
    private static readonly RawName Partial = RawName.Of("unpacking"), Complete = RawName.Of("unpacked");

    private readonly FileCredentials? _member = MemberOf(plan);
    private readonly List<string> _mountPoints = MountPointsOf(plan);

    /// <summary>False is final, so a caller need not read the image.</summary>
    public bool IsNeeded => About(() =>
    {
        using var volume = DirectoryHandle.Open(seed.Directory);
        using var data = volume.OpenDirectory(Data);
        return volume.Contains(Complete) || (data is not null && IsEmpty(data, seed.Target));
    });

    /// <param name="archive">A tar whose first entry is the directory. Null if the image lacks it.</param>
    public void Fill(Stream? archive) => About(() =>
    {
        // Several containers can start on one volume at once.
        using var guard = OpenLock();
        Descriptors.Checked(Native.flock(guard, ExclusiveLock), "cannot lock it");
        return _member is null ? FillAsCaller(archive) : _member.Run(() => FillAsCaller(archive));
    });

    private static FileCredentials? MemberOf(ContainerPlan plan)
    {
        if (!plan.GainsNoPrivileges) return null;

        var ids = Array.ConvertAll(plan.User!.Split(':'), id => uint.Parse(id, CultureInfo.InvariantCulture));
        return new(ids[0], ids[1], []);
    }

    private static List<string> MountPointsOf(ContainerPlan plan)
    {
        var paths = plan.Volumes.Select(volume => volume.Target).Concat(plan.Tmpfs.Keys).Append(plan.WorkingDirectory);
        return [.. paths.OfType<string>().Select(path => MountPaths.Normalize(path, "/"))];
    }

    /// <summary>The names below the archive's top directory.</summary>
    private static RawName[] PathOf(string name)
    {
        var parts = name.Split('/', StringSplitOptions.RemoveEmptyEntries).Skip(1).ToList();
        return parts.Contains("..") ? throw new IOException($"the image has the name '{name}'") : [.. parts.Select(RawName.Of)];
    }

    /// <summary>Follows no link. Returns null if a directory on the way was left out.</summary>
    private static DirectoryHandle? Open(DirectoryHandle top, RawName[] path)
    {
        var current = top.OpenDirectory(Self);
        foreach (var name in path)
        {
            using var above = current;
            current = above is not null && above.Contains(name) ? above.OpenDirectory(name) : null;
        }

        return current;
    }

    private static void MoveIn(DirectoryHandle volume, DirectoryHandle data)
    {
        using var source = volume.OpenDirectory(Complete) ?? throw new IOException($"'{Complete}' is not a directory");
        Merge(source, data);
        TreeEraser.Empty(source);
        volume.TryRemoveDirectory(Complete);
    }

    /// <summary>What the volume has already stays.</summary>
    private static void Merge(DirectoryHandle source, DirectoryHandle target)
    {
        foreach (var name in source.List())
        {
            if (!target.Contains(name))
            {
                target.MoveHere(source, name, name);
                continue;
            }

            using var from = source.OpenDirectory(name);
            using var into = target.OpenDirectory(name);
            if (from is not null && into is not null) Merge(from, into);
        }

        target.Flush();
    }

    /// <summary>The mount points of a member's container are created before this runs, and do not count as data.</summary>
    private bool IsEmpty(DirectoryHandle directory, string pathInContainer) => directory.List().TrueForAll(name =>
    {
        var path = $"{pathInContainer}/{name}";
        if (!_mountPoints.Exists(point => point == path || MountPaths.IsBelow(point, path))) return false;

        using var inner = directory.OpenDirectory(name);
        return inner is null ? _mountPoints.Contains(path) : IsEmpty(inner, path);
    });

    private bool About(Func<bool> step)
    {
        try
        {
            return step();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new ContainerizerException($"the volume at '{seed.Target}' cannot be filled from the image: {e.Message}", e);
        }
    }

    /// <summary>Whoever can open a file can hold its lock for ever, so this one lies outside the volume, where no task gets.</summary>
    private SafeFileHandle OpenLock()
    {
        var parent = Directory.CreateDirectory(Path.Combine(workDirectory, "containerizer")).FullName;
        using var locks = DirectoryHandle.Open(Directory.CreateDirectory(Path.Combine(parent, "seed-locks"), OfOwner).FullName);
        var volume = FileStatusStore.LocationBehind(seed.Directory) ?? throw new IOException($"{seed.Directory} is missing");
        var name = RawName.Of(((ulong)volume.Inode % LockCount).ToString(CultureInfo.InvariantCulture));
        locks.TryCreateDirectory(name);
        return locks.OpenFile(name);
    }

    private bool FillAsCaller(Stream? archive)
    {
        using var volume = DirectoryHandle.Open(seed.Directory);
        using var data = volume.OpenDirectory(Data) ?? throw new IOException($"'{Data}' is not a directory");
        if (!volume.Contains(Complete) && IsEmpty(data, seed.Target))
        {
            Unpack(archive, volume, data);
        }

        if (volume.Contains(Complete))
        {
            MoveIn(volume, data);
        }

        return true;
    }

    private void Unpack(Stream? archive, DirectoryHandle volume, DirectoryHandle data)
    {
        using var reader = archive is null ? null : new TarReader(archive);
        if (reader?.GetNextEntry() is not { EntryType: TarEntryType.Directory } top || !MayRead(top))
        {
            return;
        }

        volume.TryCreateDirectory(Partial);
        using var staging = volume.OpenDirectory(Partial) ?? throw new IOException($"'{Partial}' is not a directory");
        TreeEraser.Empty(staging);
        while (reader.GetNextEntry() is { } entry)
        {
            Add(staging, entry);
        }

        SetAttributes(data, Self, top);
        volume.MoveHere(volume, Partial, Complete);
    }

    private void Add(DirectoryHandle staging, TarEntry entry)
    {
        var path = PathOf(entry.Name);
        using var parent = path is [] || !MayRead(entry) ? null : Open(staging, path[..^1]);
        if (parent is not null && Create(staging, parent, path[^1], entry))
        {
            SetAttributes(parent, path[^1], entry);
        }
    }

    /// <summary>Leaves out devices, pipes and sockets.</summary>
    private static bool Create(DirectoryHandle staging, DirectoryHandle parent, RawName name, TarEntry entry)
    {
        switch (entry.EntryType)
        {
            case TarEntryType.Directory:
                return parent.TryCreateDirectory(name);
            case TarEntryType.SymbolicLink:
                parent.CreateLink(name, RawName.Of(entry.LinkName));
                return true;
            case TarEntryType.HardLink when PathOf(entry.LinkName) is [.. var above, var existing]:
                using (var from = Open(staging, above))
                {
                    return from is not null && parent.TryCreateHardLink(name, from, existing);
                }

            case TarEntryType.RegularFile or TarEntryType.V7RegularFile:
                using (var file = new FileStream(parent.CreateFile(name), FileAccess.Write))
                {
                    entry.DataStream?.CopyTo(file);
                    file.Flush(flushToDisk: true);
                }

                return true;
            default:
                return false;
        }
    }

    private bool MayRead(TarEntry entry) => _member is null || entry.Uid == _member.UserId || entry.Mode.HasFlag(UnixFileMode.OtherRead);

    private void SetOwner(DirectoryHandle parent, RawName name, uint user, uint group)
    {
        if (plan.Ids is { } ids) parent.SetOwner(name, ids.OutsideUser(user) ?? ids.UserId, ids.OutsideGroup(group) ?? ids.GroupId);
        else parent.SetOwner(name, user, group);
    }

    private void SetAttributes(DirectoryHandle parent, RawName name, TarEntry entry)
    {
        if (_member is null && Environment.IsPrivilegedProcess)
        {
            SetOwner(parent, name, (uint)entry.Uid, (uint)entry.Gid);
        }

        if (entry.EntryType is TarEntryType.SymbolicLink or TarEntryType.HardLink) return;

        var isDirectory = entry.EntryType == TarEntryType.Directory;
        var ofMember = (entry.Mode & Permissions) | (isDirectory ? OfOwner : UnixFileMode.None);
        parent.SetMode(name, _member is null ? entry.Mode : ofMember);
        parent.SetTime(name, new(entry.ModificationTime.ToUnixTimeSeconds()));
    }
}
