using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Fetcher.Archives;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Fetcher;

/// <summary>
/// Carries a <see cref="FetchPlan"/> out: each file comes under another name first and gets its own when it is whole, then it is unpacked. The
/// sandbox becomes the user's at the end, from the innermost file outwards, so that he cannot put links where the agent still writes.
/// </summary>
internal sealed class FetcherService(FetchSettings settings, TaskLauncherClient launcher, TimeProvider time, FetcherMetrics? metrics = null)
    : IFetcher, IDisposable
{
    private const UnixFileMode PlainMode = (UnixFileMode)0x1A4; // rw-r--r--
    private const UnixFileMode ExecutableMode = (UnixFileMode)0x1ED; // rwxr-xr-x

    /// <summary>An extraction takes the agent's own memory, and an xz dictionary can be large.</summary>
    private const int ExtractionsPerUser = 2;

    private readonly System.Collections.Concurrent.ConcurrentDictionary<string, SemaphoreSlim> _extractions = [];
    private readonly HttpDownloadClient _http = new(settings.StallTimeout);
    private readonly ProgramClient _programs = new(launcher, settings.Environment);
    private readonly FetcherCache? _cache = FetcherCache.Of(settings, time);

    public async Task Fetch(FetchRequest request, CancellationToken cancel)
    {
        var output = new FetchOutputStore(request.Directory);
        using var reclaimed = request.Account is null ? null : new ReclaimedDirectory(request.Directory);
        try
        {
            output.Begin();
            if (request.Uris.Length > 0)
            {
                await FetchAll(request, output, cancel);
                metrics?.RecordSuccess();
            }
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            metrics?.RecordFailure();
            throw;
        }
        finally
        {
            if (request.Account is { } account)
            {
                OwnershipStore.GiveAll(request.Directory, account);
            }
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task FetchAll(FetchRequest request, FetchOutputStore output, CancellationToken cancel)
    {
        try
        {
            var plan = FetchPlan.Of(request.Uris, settings);
            var budget = FetchBudget.Of(settings.SizeLimit, new DriveInfo(request.Directory).AvailableFreeSpace);
            foreach (var step in plan)
            {
                await FetchOne(step, request, budget, output, cancel);
            }
        }
        catch (FetchException e)
        {
            output.Say(e.Message);
            throw;
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            output.Say("Fetching stopped because the launch was cancelled");
            throw;
        }
    }

    private async Task FetchOne(FetchStep step, FetchRequest request, FetchBudget budget, FetchOutputStore output, CancellationToken cancel)
    {
        var partial = Path.Combine(request.Directory, $".{Guid.NewGuid():N}.fetching");
        using var cached = step.CacheUri is { } uri
            ? new CachedDownload(_cache, FetcherCache.KeyOf(request.Account?.Name ?? Environment.UserName, uri), output)
            : null;
        try
        {
            output.Say($"Fetching '{step.Shown}'");
            var hit = cached is null ? null : await cached.Find(cancel);
            if (hit is null) await Bring(step.Source, partial, request, budget, cancel);
            await using var file = hit ?? OpenDownload(partial);
            if (hit is not null) budget.Take(hit.Length);
            else if (cached is not null) await cached.Add(file, cancel);

            // As in Mesos, a cached archive leaves only its content in the sandbox.
            if (step.Archive == ArchiveKind.None || cached is not { IsInCache: true })
            {
                if (hit is not null) await CopyFromCache(hit, partial, step.IsExecutable, cancel);
                else if (step.IsExecutable) File.SetUnixFileMode(file.SafeFileHandle, ExecutableMode);
                new SandboxTreeStore(request.Directory, budget).Move(partial, ArchivePath.Parse(step.Name));
            }

            output.Say($"Fetched '{step.Shown}' as '{step.Name}', {file.Length} bytes{(hit is null ? "" : ", from the cache")}");
            if (step.Archive == ArchiveKind.None) return;

            var before = budget.Bytes;
            var turns = _extractions.GetOrAdd(request.Account?.Name ?? "", _ => new SemaphoreSlim(ExtractionsPerUser));
            await turns.WaitAsync(cancel);
            try
            {
                await Task.Run(() => ArchiveStore.Extract(file, step.Name, request.Directory, budget, cancel), cancel);
            }
            catch (FetchException)
            {
                // Otherwise one damaged download would fail every later task.
                cached?.Evict();
                throw;
            }
            finally
            {
                turns.Release();
            }

            output.Say($"Extracted '{step.Name}', {before - budget.Bytes} bytes");
        }
        catch (Exception e) when (e is FetchException or IOException or UnauthorizedAccessException)
        {
            throw new FetchException($"Failed to fetch '{step.Shown}': {e.Message}", e);
        }
        finally
        {
            File.Delete(partial);
        }
    }

    private static FileStream OpenDownload(string path)
    {
        using var sandbox = DirectoryHandle.Open(Path.GetDirectoryName(path)!);
        return new FileStream(sandbox.OpenFile(RawName.Of(Path.GetFileName(path))), FileAccess.Read);
    }

    private static async Task CopyFromCache(FileStream entry, string target, bool isExecutable, CancellationToken cancel)
    {
        await using var copy = new FileStream(target, FileMode.CreateNew, FileAccess.Write);
        await entry.CopyToAsync(copy, cancel);
        File.SetUnixFileMode(copy.SafeFileHandle, isExecutable ? ExecutableMode : File.GetUnixFileMode(entry.SafeFileHandle));
    }

    private async Task Bring(FetchSource source, string target, FetchRequest request, FetchBudget budget, CancellationToken cancel)
    {
        switch (source)
        {
            case FetchSource.LocalFile local:
                await LocalFileClient.Copy(local, target, request.Account, budget, cancel);
                return;
            case FetchSource.Hadoop hadoop:
                await new HadoopClient(_programs, settings).Copy(hadoop, target, request.Directory, budget, cancel);
                break;
            case FetchSource.Http http:
                await Download(stall => _http.Download(http.Uri, target, budget, stall), cancel);
                break;
            case FetchSource.Ftp ftp:
                await Download(stall => FtpDownloadClient.Download(ftp, target, budget, stall), cancel);
                break;
        }

        File.SetUnixFileMode(target, PlainMode);
    }

    private async Task Download(Func<StallWatch, Task> download, CancellationToken cancel)
    {
        using var stall = new StallWatch(settings.StallTimeout, time, cancel);
        try
        {
            await download(stall);
        }
        catch (OperationCanceledException) when (stall.IsSilent)
        {
            throw stall.Failure;
        }
    }
}
