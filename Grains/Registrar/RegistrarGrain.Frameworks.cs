using MesosOrleans.Authentication;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using Orleans.Storage;

namespace MesosOrleans.Registrar;

/// <summary>Which frameworks there are, and whose.</summary>
public sealed partial class RegistrarGrain : IChosenIdsGrain
{
    /// <summary>Ended frameworks that are kept for people (rule 5.7).</summary>
    public const int CompletedMax = 50;

    private readonly Queue<FrameworkView> _completed = new();
    private FrameworkOwners _owners = null!;

    /// <summary>The last ID that was given out before it was written. That task never fails.</summary>
    private (FrameworkId? Framework, Task Write) _early = (null, Task.CompletedTask);

    public async Task<FrameworkId> AddFramework(string? principal, bool early, FrameworkId? drawn)
    {
        var owner = Caller.Principal ?? principal;
        await WriteOf(drawn);
        if (drawn is { } known && _index.Frameworks.Contains(known) && _index.Owners.GetValueOrDefault(known) == owner)
        {
            return known;
        }

        _downtime.ThrowIfDatabaseDown();
        var framework = _identity.NewFrameworkId();
        // After a restore, a scheduler can have claimed an ID of this silo while another one led.
        while (_index.Frameworks.Contains(framework)) framework = _identity.NewFrameworkId();
        if (_owners.Add(framework, owner) is { } refusal)
        {
            throw new NotAuthorizedException(refusal);
        }

        _drawn.Add(framework, _time.GetUtcNow());
        // One at a time: who asks faster than the disk writes is held up by it.
        if (early && _early.Write.IsCompleted)
        {
            _early = (framework, WriteAfterAnswer(framework, owner));
        }
        else
        {
            await Write(framework, owner);
        }

        return framework;
    }

    async Task<string?> IChosenIdsGrain.Claim(FrameworkId framework, string? principal)
    {
        _downtime.ThrowIfDatabaseDown();
        if (_store.Current.Records.Find(RecordKinds.EndedFramework.Name, framework.Value) is not null)
        {
            return SubscribeAnswer.Removed;
        }

        if (_index.Frameworks.Contains(framework))
        {
            return _index.Owners.GetValueOrDefault(framework) == principal ? null : $"Framework {framework} belongs to another principal";
        }

        if (_owners.Add(framework, principal) is { } refusal)
        {
            return refusal;
        }

        _drawn[framework] = _time.GetUtcNow();
        await Write(framework, principal);
        return null;
    }

    public async Task RemoveFramework(FrameworkId framework, FrameworkView? completed)
    {
        // The log first: a record that stayed there would bring the framework back.
        var kind = RecordKinds.Framework.Name;
        while (_store.Current.Records.Find(kind, framework.Value) is not null)
        {
            await WriteRecords([_store.Current.Records.Next(kind, framework.Value, null), .. TombstoneOf(framework)]);
        }

        var known = _index.Frameworks.Contains(framework);
        await ChangeIndex(_index.Remove(framework));
        _owners.Remove(framework);
        _drawn.Remove(framework);
        if (known && completed is not null)
        {
            _completed.Enqueue(completed);
            while (_completed.Count > Math.Max(CompletedMax, _settings.History.Frameworks))
            {
                _completed.Dequeue();
            }
        }
    }

    private IEnumerable<RegistryRecord> TombstoneOf(FrameworkId framework)
    {
        if (!ChosenIds.IsChosen(framework)) return [];
        var (records, kind) = (_store.Current.Records, RecordKinds.EndedFramework);
        var expired = records.OfKind(kind.Name).Count() < ChosenIds.MaxTombstones ? [] : ChosenIds.Expired(_codec.GetAll(records, kind));
        return expired.Select(id => records.Next(kind.Name, id, null))
            .Concat(_codec.Put(records, kind, _time.GetUtcNow(), framework.Value));
    }

    private Task WriteOf(FrameworkId? framework) => framework == _early.Framework ? _early.Write : Task.CompletedTask;

    private void IncludeFrameworks(RecordTable records)
    {
        foreach (var (framework, state) in _codec.GetAll(records, RecordKinds.Framework).OrderBy(pair => pair.Value.RegisteredAt))
        {
            _index.Include(new FrameworkId(framework), state.Principal);
        }
    }

    private async Task Write(FrameworkId framework, string? owner)
    {
        var writing = ChangeIndex(_index.Add(framework, owner));
        // Its grain is made while the disk writes. Among several silos it is the scheduler's first call that says where.
        if (_seen is { Count: 1 })
        {
            _ = WakeEarly(framework);
        }

        try
        {
            await writing;
        }
        catch
        {
            // Retries during an outage must not use up the principal's limit.
            _owners.Remove(framework);
            throw;
        }
    }

    private async Task WriteAfterAnswer(FrameworkId framework, string? owner)
    {
        // The answer leaves first: the write and the waking would keep both of two processors from it.
        await Task.Yield();
        try
        {
            await Write(framework, owner);
        }
        catch (Exception e)
        {
            LogNotWritten(_log, framework.Value, e);
        }
    }

    private async Task WakeEarly(FrameworkId framework)
    {
        try
        {
            await GrainFactory.Framework(framework).Wake();
        }
        catch (Exception e)
        {
            LogNotWoken(_log, framework.Value, e);
        }
    }

    private async Task ChangeIndex(Task change)
    {
        try
        {
            await change;
        }
        catch (InconsistentStateException)
        {
            // Another activation has written the list.
            DeactivateOnIdle();
            throw;
        }
    }
}
