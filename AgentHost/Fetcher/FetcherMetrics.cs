namespace MesosOrleans.AgentHost.Fetcher;

/// <summary>The values of the <c>containerizer/fetcher/*</c> metrics.</summary>
internal sealed class FetcherMetrics(long cacheSize, FetcherCache? cache)
{
    private long _succeeded;
    private long _failed;

    public long CacheSize => cacheSize;

    public long CacheUsed => cache?.UsedBytes ?? 0;

    public long Succeeded => Interlocked.Read(ref _succeeded);

    public long Failed => Interlocked.Read(ref _failed);

    public void RecordSuccess() => Interlocked.Increment(ref _succeeded);

    public void RecordFailure() => Interlocked.Increment(ref _failed);
}
