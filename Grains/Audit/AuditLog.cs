using System.Collections.Concurrent;
using MesosOrleans.Terminal;
using Microsoft.Extensions.Logging;

namespace MesosOrleans.Audit;

/// <summary>
/// Takes this silo's entries for the audit trail. No request waits for the trail or fails with it, because operators must be able to act
/// while the registry is down. Each entry also goes to the silo's log at once.
/// </summary>
/// <param name="capacity">The size of the trail. Zero turns it off.</param>
/// <param name="grains">Finds the audit grain, which does not exist yet when this is made.</param>
/// <param name="time">Stamps the entries.</param>
/// <param name="log">The silo's log.</param>
internal sealed partial class AuditLog(int capacity, Func<IGrainFactory> grains, TimeProvider time, ILogger<AuditLog> log) : IDisposable
{
    /// <summary>The queue is bounded for each account, so that one user's flood loses no entry of another.</summary>
    private const int MaxWaitingPerAccount = 1000;

    private const int MaxBatch = 500;

    private readonly ConcurrentQueue<AuditEntry> _waiting = new();
    private readonly SemaphoreSlim _turn = new(1), _news = new(0);

    public bool IsOn => capacity > 0;

    private IAuditGrain Grain => grains().GetGrain<IAuditGrain>(GrainKeys.Pool);

    public void Record(AuditEntry entry)
    {
        if (!IsOn) return;

        entry = entry with
        {
            Id = Guid.NewGuid(),
            At = time.GetUtcNow(),
            Principal = entry.Principal is null ? null : AuditTargets.Clean(entry.Principal),
            Action = AuditTargets.Clean(entry.Action),
            Target = AuditTargets.Clean(entry.Target),
        };
        var line = TerminalText.Escape($"{entry.Principal ?? "(nobody)"} from {entry.Source}: {entry.Action} {entry.Target}");
        LogEntry(log, line, entry.Result);
        if (_waiting.Count >= MaxWaitingPerAccount && _waiting.Count(other => other.Owner() == entry.Owner()) >= MaxWaitingPerAccount)
        {
            LogLost(log);
            return;
        }

        _waiting.Enqueue(entry);
        if (_news.CurrentCount == 0) _news.Release();
    }

    public void RecordFromWebUi(string? principal, string action, string result) =>
        Record(new() { Principal = principal, Source = "web UI", Action = action, Result = result });

    public Task AwaitEntries(CancellationToken cancel) => _waiting.IsEmpty ? _news.WaitAsync(cancel) : Task.CompletedTask;

    /// <summary>Stores what has been recorded so far. An entry stays in the queue until that has succeeded.</summary>
    public async Task Flush(CancellationToken cancel)
    {
        await _turn.WaitAsync(cancel);
        try
        {
            foreach (var batch in _waiting.ToArray().Chunk(MaxBatch))
            {
                await Grain.Append(batch, capacity).WaitAsync(cancel);
                for (var i = 0; i < batch.Length; i++) _waiting.TryDequeue(out _);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    public async Task<AuditEntry[]> Read(string? principal, DateTimeOffset? since, int limit, CancellationToken cancel)
    {
        await Flush(cancel);
        return await Grain.Read(principal, since, limit);
    }

    public void Dispose()
    {
        _turn.Dispose();
        _news.Dispose();
    }

    [LoggerMessage(7340, LogLevel.Information, "Audit: {Request}: {Result}")]
    private static partial void LogEntry(ILogger log, string request, string result);

    [LoggerMessage(7341, LogLevel.Warning, "Too many entries wait for the registry, so the audit trail lacks one that this log has")]
    private static partial void LogLost(ILogger log);
}
