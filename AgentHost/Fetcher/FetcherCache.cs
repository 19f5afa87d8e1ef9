using System.Security.Cryptography;
using System.Text;
using MesosOrleans.FileTrees;
using MesosOrleans.Launcher;

namespace MesosOrleans.AgentHost.Fetcher;

/// <summary>
/// Keeps downloads by user and URI, and evicts the least recently used. All state is in one directory, because the agent shares the cache
/// with <c>mesos-fetcher</c> processes. An entry's modification time is its last use, and an entry in use has a shared lock. The locks
/// are FileStream's, which uses flock(2), so a killed process leaves none behind. Methods throw the exceptions of System.IO.
/// </summary>
internal sealed class FetcherCache(string directory, long capacity, TimeProvider time)
{
    private const string EntryEnding = ".entry";
    private const int WouldBlock = 11;
    private const UnixFileMode Permissions = (UnixFileMode)0x1FF; // rwxrwxrwx
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly TimeSpan LockPollInterval = TimeSpan.FromMilliseconds(50);

    public long UsedBytes
    {
        get
        {
            try
            {
                return Directory.Exists(directory) ? Entries().Sum(entry => entry.Length) : 0;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // A broken cache must not break the metrics. Each fetch reports the error.
                return 0;
            }
        }
    }

    /// <summary>Returns null if the cache is switched off.</summary>
    public static FetcherCache? Of(FetchSettings settings, TimeProvider time) =>
        settings is { CacheSize: > 0, CacheDirectory.Length: > 0 } ? new(settings.CacheDirectory, settings.CacheSize, time) : null;

    public static string KeyOf(string user, string uri) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{user}\0{uri}")));

    /// <summary>Creates the directory, and checks that no other user can read or replace its entries.</summary>
    public static void Prepare(string directory)
    {
        Directory.CreateDirectory(directory, OwnerOnly);
        if (FileStatusStore.Of(directory) is not { Kind: FileKind.Directory } status
            || status.UserId != Native.geteuid() || (status.Mode & Permissions) != OwnerOnly)
            throw new IOException($"{directory} must be a directory of the agent's user with mode 0700");
    }

    /// <summary>
    /// Returns the entry, after waiting for a download of it that is in progress. Without an entry the caller downloads the file, and
    /// others wait until it disposes the lock. A caller that waited in vain gets no lock, so that downloads which fail or do not fit
    /// run in parallel.
    /// </summary>
    public async Task<(FileStream? Entry, FileStream? DownloadLock)> Find(string key, Action onWait, CancellationToken cancel)
    {
        Prepare(directory);
        if (Open(key) is { } found) return (found, null);
        if (TryLock(key) is { } held)
        {
            if (!File.Exists(PathOf(key))) return (null, held);
            await held.DisposeAsync();
        }
        else
        {
            onWait();
            await (await Lock(key, cancel)).DisposeAsync();
        }

        return (Open(key), null);
    }

    /// <summary>Copies a download into the cache. Returns false if it does not fit beside the entries in use.</summary>
    public async Task<bool> TryAdd(string key, FileStream content, CancellationToken cancel)
    {
        if (content.Length > capacity) return false;
        await using var writing = await Lock("writer", cancel);
        if (File.Exists(PathOf(key))) return true;
        if (!TryMakeRoom(content.Length)) return false;

        var incoming = Path.Combine(directory, "incoming");
        try
        {
            await using (var copy = File.Create(incoming))
            {
                content.Position = 0;
                await content.CopyToAsync(copy, cancel);
            }

            File.SetUnixFileMode(incoming, File.GetUnixFileMode(content.SafeFileHandle) & Permissions);
            File.SetLastWriteTimeUtc(incoming, time.GetUtcNow().UtcDateTime);
            File.Move(incoming, PathOf(key), overwrite: true);
            return true;
        }
        finally
        {
            File.Delete(incoming);
        }
    }

    /// <summary>Frees disk space, and never throws. A fetch that has opened an entry can still read all of it.</summary>
    public void Clear()
    {
        try
        {
            Entries().ForEach(entry => entry.Delete());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // There is no cache yet, or each fetch reports the error.
        }
    }

    public void Remove(string key) => File.Delete(PathOf(key));

    private bool TryMakeRoom(long size)
    {
        var entries = Entries();
        var missing = entries.Sum(entry => entry.Length) + size - capacity;
        var victims = new List<FileInfo>();
        foreach (var entry in entries.OrderBy(entry => entry.LastWriteTimeUtc))
        {
            if (missing <= 0) break;
            using var unused = TryOpen(entry.FullName, FileMode.Open, FileAccess.Read, FileShare.None);
            if (unused is null) continue;
            victims.Add(entry);
            missing -= entry.Length;
        }

        if (missing > 0) return false;

        // A reader that has opened a victim in the meantime can still read all of it.
        foreach (var victim in victims) victim.Delete();
        return true;
    }

    private List<FileInfo> Entries() => [.. new DirectoryInfo(directory).EnumerateFiles("*" + EntryEnding).Where(entry => entry.Exists)];

    private string PathOf(string key) => Path.Combine(directory, key + EntryEnding);

    private FileStream? Open(string key)
    {
        var entry = TryOpen(PathOf(key), FileMode.Open, FileAccess.Read, FileShare.Read);
        if (entry is not null) File.SetLastWriteTimeUtc(entry.SafeFileHandle, time.GetUtcNow().UtcDateTime);
        return entry;
    }

    private async Task<FileStream> Lock(string name, CancellationToken cancel)
    {
        while (true)
        {
            if (TryLock(name) is { } held) return held;
            await Task.Delay(LockPollInterval, cancel);
        }
    }

    private FileStream? TryLock(string name) => TryOpen(
        Path.Combine(directory, name + ".lock"), FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, FileOptions.DeleteOnClose);

    /// <summary>Returns null if the file is missing or locked.</summary>
    private static FileStream? TryOpen(string path, FileMode mode, FileAccess access, FileShare share, FileOptions options = default)
    {
        try
        {
            return new FileStream(path, new FileStreamOptions { Mode = mode, Access = access, Share = share, Options = options });
        }
        catch (IOException e) when (e is FileNotFoundException || e.HResult == WouldBlock)
        {
            return null;
        }
    }
}
