namespace MesosOrleans.AgentHost.Fetcher;

/// <summary>One URI's use of the cache. A problem with the cache never fails the fetch, and is reported in the task's stderr.</summary>
internal sealed class CachedDownload(FetcherCache? cache, string key, FetchOutputStore output) : IDisposable
{
    private FileStream? _downloadLock;
    private bool _isBypassed;

    public bool IsInCache { get; private set; }

    /// <summary>Returns the cached file, or null if the caller must download the file and then call <see cref="Add"/>.</summary>
    public async Task<FileStream?> Find(CancellationToken cancel)
    {
        if (cache is null)
        {
            Bypass("--fetcher_cache_size is 0, or the task is in a task group");
            return null;
        }

        try
        {
            (var entry, _downloadLock) = await cache.Find(key, () => output.Say("Waiting for another task's download"), cancel);
            IsInCache = entry is not null;
            return entry;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Bypass(e.Message);
            return null;
        }
    }

    public async Task Add(FileStream content, CancellationToken cancel)
    {
        if (_isBypassed) return;
        await using var held = _downloadLock;
        try
        {
            IsInCache = await cache!.TryAdd(key, content, cancel);
            if (!IsInCache) Bypass($"--fetcher_cache_size leaves no room for {content.Length} bytes");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Bypass(e.Message);
        }
    }

    public void Evict()
    {
        if (IsInCache) cache!.Remove(key);
    }

    public void Dispose() => _downloadLock?.Dispose();

    private void Bypass(string reason)
    {
        _isBypassed = true;
        output.Say($"Not using the cache: {reason}");
    }
}
