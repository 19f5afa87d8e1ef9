using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Storage;

namespace MesosOrleans.Registrar;

/// <summary>
/// The registrar's list of framework IDs: those in the cluster database, which include IDs that nobody has subscribed with yet, and
/// those that the log has a record of. A failed write leaves the list as it was, so the registrar outlives the database.
/// </summary>
internal sealed class FrameworkIndexStore(GrainStateRow<FrameworkIndexState> storage) : IFrameworkList, IDisposable
{
    /// <summary>After this the caller has timed out, so retries do not pile up behind a database that hangs.</summary>
    private static readonly TimeSpan QueueTimeout = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _turn = new(1);
    private readonly Dictionary<FrameworkId, string> _owners = [];
    private GrainState<FrameworkIndexState>? _row;

    public ImmutableArray<FrameworkId> Frameworks { get; private set; } = [];

    public IReadOnlyDictionary<FrameworkId, string> Owners => _owners;

    /// <summary>False until the database has answered once.</summary>
    public bool IsLoaded { get; private set; }

    public Task Load() => InTurn(_ => Task.CompletedTask);

    /// <summary>Adds a framework in memory. The next write takes it to the database.</summary>
    public void Include(FrameworkId framework, string? owner)
    {
        if (!Frameworks.Contains(framework))
        {
            Frameworks = Frameworks.Add(framework);
        }

        if (owner is not null)
        {
            _owners.TryAdd(framework, owner);
        }
    }

    public Task Add(FrameworkId framework, string? owner) => InTurn(async row =>
    {
        row.State = new() { Frameworks = [.. Frameworks.Remove(framework), framework], Owners = new(_owners) };
        if (owner is not null)
        {
            row.State.Owners[framework] = owner;
        }

        await storage.Write(row);
        Include(framework, owner);
    });

    public Task Remove(FrameworkId framework) => InTurn(async row =>
    {
        row.State = new() { Frameworks = [.. Frameworks.Remove(framework)], Owners = new(_owners) };
        row.State.Owners.Remove(framework);
        await storage.Write(row);
        Frameworks = Frameworks.Remove(framework);
        _owners.Remove(framework);
    });

    public void Dispose() => _turn.Dispose();

    private async Task InTurn(Func<GrainState<FrameworkIndexState>, Task> work)
    {
        if (!await _turn.WaitAsync(QueueTimeout))
        {
            throw new TimeoutException("the cluster database has not answered earlier changes to the list of frameworks; try again");
        }

        try
        {
            if (_row is null)
            {
                _row = await storage.Read();
                _row.State!.Frameworks.ForEach(framework => Include(framework, _row.State.Owners.GetValueOrDefault(framework)));
                IsLoaded = true;
            }

            await work(_row);
        }
        catch
        {
            // The write may have happened, so the row's version is unknown.
            _row = null;
            throw;
        }
        finally
        {
            _turn.Release();
        }
    }
}
