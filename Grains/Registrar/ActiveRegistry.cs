using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using static MesosOrleans.Registrar.RegistrarEvents;

namespace MesosOrleans.Registrar;

/// <summary>The recovered log of one activation of the registrar. A failure of the log is final, and ends that activation.</summary>
internal sealed class ActiveRegistry(RegistrarLogStore store, Action deactivate, ILogger log)
{
    private bool _hasGivenUp;

    /// <summary>Hears of records once they are stored.</summary>
    public Action<ImmutableArray<RegistryRecord>>? Written { get; set; }

    /// <summary>What this activation knows. Another one may have replaced it, which only <see cref="Read"/> finds out.</summary>
    public Registry Current => store.Current;

    /// <summary>The registry, confirmed by a quorum.</summary>
    public Task<Registry> Read() => Guard(() => store.Read(CancellationToken.None));

    public Task<ImmutableArray<RegistryVerdict>> Apply(IReadOnlyList<RegistryOperation> operations) =>
        Guard(() => store.Apply(operations, CancellationToken.None));

    /// <summary>Returns false, and stores nothing, if one of the writes has the wrong revision.</summary>
    public async Task<bool> Write(ImmutableArray<RegistryRecord> writes)
    {
        if (!await Guard(() => store.Write(writes, CancellationToken.None))) return false;

        Written?.Invoke(writes);
        return true;
    }

    /// <summary>Another registrar or a change of the replicas can end the log while nobody asks for anything.</summary>
    public bool EndIfFailed()
    {
        if (store.Failure is not { } failure) return false;

        GiveUp(failure);
        return true;
    }

    /// <summary>A round of waking may outlast its activation. Its calls then fail, which is no failure of the log.</summary>
    public Task Close()
    {
        _hasGivenUp = true;
        return store.DisposeAsync().AsTask();
    }

    private async Task<T> Guard<T>(Func<Task<T>> call)
    {
        try
        {
            return await call();
        }
        catch (RegistrarAbortedException e)
        {
            GiveUp(e);
            throw new InvalidOperationException($"the registrar failed and is recovering; ask again: {e.Message}");
        }
    }

    private void GiveUp(RegistrarAbortedException reason)
    {
        // Thousands of calls may have waited for the same append.
        if (_hasGivenUp) return;

        _hasGivenUp = true;
        LogAborted(log, reason);
        deactivate();
    }
}
