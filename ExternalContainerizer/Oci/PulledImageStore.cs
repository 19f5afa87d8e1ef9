using System.Text.Json;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.FileTrees;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>
/// The images that were pulled, shared by all launches and by agents with the same store. IDs are SHA-256 sums in hexadecimal.
/// <list type="bullet">
/// <item><c>images/ID</c> has <c>rootfs</c>, <c>config.json</c>, in <c>users</c> a link to each bundle that uses the image,
/// and its <see cref="ImageAccess"/>.</item>
/// <item><c>names/ID</c> is a link whose target is the ID of the image that a reference stood for last.</item>
/// <item><c>staging/ID.RANDOM</c> is incomplete. An image enters and leaves <c>images</c> by a rename, so it is always whole.</item>
/// </list>
/// A process changes what belongs to an ID only while it locks that ID's byte of <c>lock</c>. The kernel unlocks for a killed process.
/// </summary>
internal sealed class PulledImageStore : IDisposable
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const int IdLength = 64, LockPollMilliseconds = 20;

    private readonly string _folder, _images, _names, _staging;
    private readonly FileStream _locks;

    // The kernel would grant a process its own lock again.
    private readonly HashSet<string> _held = [];

    public PulledImageStore(string folder)
    {
        // Images hold setuid programs, and Mesos's default store is in /tmp, where anybody could have prepared a directory.
        _folder = Directory.CreateDirectory(folder, Private).FullName;
        if (FileOwner.Of(folder).Uid != Launcher.Native.geteuid())
            throw new ContainerizerException($"{folder} belongs to another user: remove it, or change --docker_store_dir");
        (_images, _names, _staging) = (Part("images"), Part("names"), Part("staging"));
        _locks = new FileStream(Path.Combine(folder, "lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite);

        string Part(string name) => Directory.CreateDirectory(Path.Combine(folder, name), Private).FullName;
    }

    public void Dispose() => _locks.Dispose();

    public string? Resolve(string name) => new FileInfo(Path.Combine(_names, name)).LinkTarget;

    /// <summary>The caller must hold the image's lock.</summary>
    public void SetName(string name, string id)
    {
        var link = StagingPath(id);
        File.CreateSymbolicLink(link, id);
        File.Move(link, Path.Combine(_names, name), overwrite: true);
    }

    public T Locked<T>(string id, Func<T> action, CancellationToken cancellation)
    {
        while (!TryLock(id))
        {
            cancellation.ThrowIfCancellationRequested();
            Thread.Sleep(LockPollMilliseconds);
        }

        try
        {
            return action();
        }
        finally
        {
            Unlock(id);
        }
    }

    public ImageAccess AccessTo(string id, string name) => new(Path.Combine(_images, id, "access", name + "."));

    public bool Contains(string id) => Directory.Exists(Path.Combine(_images, id));

    /// <summary>Keeps an image for as long as the bundle exists. The caller must hold the image's lock.</summary>
    public (string Root, OciImageConfig Config) Use(string id, Bundle bundle)
    {
        var image = Path.Combine(_images, id);
        Directory.CreateDirectory(bundle.Folder, Private);
        foreach (var ended in Users(image).Where(user => !Directory.Exists(user))) File.Delete(ended);
        File.CreateSymbolicLink(Path.Combine(image, "users", Path.GetRandomFileName()), bundle.Folder);
        return (image + "/rootfs", JsonSerializer.Deserialize(File.ReadAllBytes(image + "/config.json"), OciJson.Default.OciImageConfig)!);
    }

    /// <summary>Adds the image that <paramref name="build"/> makes in a scratch directory. The caller must hold the image's lock.</summary>
    public void Add(string id, Func<string, (string Root, OciImageConfig Config)> build)
    {
        foreach (var abandoned in Directory.GetFileSystemEntries(_staging, id + ".*")) Delete(abandoned);
        var scratch = StagingPath(id);
        var image = scratch + "/image";
        try
        {
            Directory.CreateDirectory(image + "/users");
            var (root, config) = build(scratch);
            Directory.Move(root, image + "/rootfs");
            File.WriteAllBytes(image + "/config.json", JsonSerializer.SerializeToUtf8Bytes(config, OciJson.Default.OciImageConfig));

            // After a power failure the rename must not be on the disk without the files.
            if (ToolClient.Run(["sync", "-f", image]) is { ExitCode: not 0 } failed) throw new IOException(failed.Errors.Trim());
            Directory.Move(image, Path.Combine(_images, id));
        }
        finally
        {
            Delete(scratch);
        }
    }

    /// <summary>Removes what killed pulls left, then unused images, least recently used first, until the fraction is free.</summary>
    /// <returns>True if an image was removed.</returns>
    public bool Prune(double headroom, IReadOnlySet<string>? kept = null)
    {
        foreach (var entry in Directory.GetFileSystemEntries(_staging)) IfUnlocked(entry, _ => Delete(entry));
        var disk = new DriveInfo(_folder);
        var removed = false;
        foreach (var image in Directory.GetDirectories(_images).OrderBy(image => Directory.GetLastWriteTimeUtc(image + "/users")))
        {
            if (disk.AvailableFreeSpace >= headroom * disk.TotalSize) break;
            IfUnlocked(image, id =>
            {
                if (!Contains(id) || kept?.Contains(id) == true || Users(image).Any(Directory.Exists)) return;
                var trash = StagingPath(id);
                Directory.Move(image, trash);
                Delete(trash);
                foreach (var name in new DirectoryInfo(_names).GetFiles().Where(name => name.LinkTarget == id)) name.Delete();
                removed = true;
            });
        }

        return removed;
    }

    private void IfUnlocked(string path, Action<string> action)
    {
        var id = Path.GetFileName(path).Split('.')[0];
        if (id.Length == IdLength && id.All(char.IsAsciiHexDigitLower) && TryLock(id))
        {
            try
            {
                action(id);
            }
            finally
            {
                Unlock(id);
            }
        }
    }

    private bool TryLock(string id)
    {
        try
        {
            _locks.Lock(OffsetOf(id), 1);
            return _held.Add(id);
        }
        catch (IOException e) when (e.HResult == Launcher.Native.WouldBlock)
        {
            return false;
        }
    }

    private void Unlock(string id)
    {
        _held.Remove(id);
        _locks.Unlock(OffsetOf(id), 1);
    }

    private string StagingPath(string id) => Path.Combine(_staging, $"{id}.{Path.GetRandomFileName()}");

    private static long OffsetOf(string id) => Convert.ToInt64(id[..15], 16);

    private static string[] Users(string image) => Directory.GetFileSystemEntries(image + "/users");

    private static void Delete(string path)
    {
        if (Directory.Exists(path)) TreeEraser.Delete(path);
        else File.Delete(path);
    }
}
