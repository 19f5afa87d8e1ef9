using System.Collections.Immutable;
using MesosOrleans.Authentication;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using Orleans.Storage;

namespace MesosOrleans.Registrar;

/// <summary>Stores what <see cref="FrameworkAdmissions"/> decides.</summary>
public sealed partial class RegistrarGrain : IChosenIdsGrain
{
    /// <summary>Ended frameworks that are kept for people (rule 5.7).</summary>
    public const int CompletedMax = FrameworkAdmissions.CompletedMax;

    private FrameworkAdmissions _frameworks = null!;

    /// <summary>The last ID that was given out before it was written. That task never fails.</summary>
    private (FrameworkId? Framework, Task Write) _early = (null, Task.CompletedTask);

    public async Task<FrameworkId> AddFramework(string? principal, bool early, FrameworkId? drawn)
    {
        var owner = Caller.Principal ?? principal;
        await WriteOf(drawn);
        if (drawn is { } known && _frameworks.IsListedFor(known, owner))
        {
            return known;
        }

        _downtime.ThrowIfDatabaseDown();
        var admission = _frameworks.Draw(owner, _time.GetUtcNow());
        if (admission is FrameworkAdmission.Refused refused)
        {
            throw new NotAuthorizedException(refused.Reason);
        }

        var framework = ((FrameworkAdmission.Admitted)admission).Framework;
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
        var admission = _frameworks.Claim(framework, principal, _store.Current.Records, _time.GetUtcNow());
        if (admission is FrameworkAdmission.Admitted)
        {
            await Write(framework, principal);
        }

        return (admission as FrameworkAdmission.Refused)?.Reason;
    }

    public async Task RemoveFramework(FrameworkId framework, FrameworkView? completed)
    {
        while (PlanRemoval(framework) is { IsEmpty: false } writes)
        {
            await WriteRecords(writes);
        }

        var known = _index.Frameworks.Contains(framework);
        await ChangeIndex(_index.Remove(framework));
        _frameworks.RecordRemoval(framework, known ? completed : null);
    }

    private ImmutableArray<RegistryRecord> PlanRemoval(FrameworkId framework)
    {
        var records = _store.Current.Records;
        var tombstone = _codec.Encode(_time.GetUtcNow());
        return FrameworkAdmissions.PlanRemoval(framework, records, tombstone, () => _codec.GetAll(records, RecordKinds.EndedFramework));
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
        finally
        {
            _frameworks.EndWrite(framework);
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
