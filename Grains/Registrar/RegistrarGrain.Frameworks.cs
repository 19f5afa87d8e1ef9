using MesosOrleans.Authentication;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;

namespace MesosOrleans.Registrar;

/// <summary>Which frameworks there are, and whose.</summary>
public sealed partial class RegistrarGrain
{
    /// <summary>Ended frameworks that are kept for people (rule 5.7).</summary>
    public const int CompletedMax = 50;

    private readonly SemaphoreSlim _indexWrite = new(1);
    private readonly Queue<FrameworkView> _completed = new();
    private FrameworkOwners _owners = null!;

    /// <summary>The last ID that was given out before it was written. That task never fails.</summary>
    private (FrameworkId? Framework, Task Write) _early = (null, Task.CompletedTask);

    public async Task<FrameworkId> AddFramework(string? principal, bool early, FrameworkId? drawn)
    {
        var owner = Caller.Principal ?? principal;
        await WriteOf(drawn);
        if (drawn is { } known && _frameworks.Contains(known) && _index.State.Owners.GetValueOrDefault(known) == owner)
        {
            return known;
        }

        var framework = _identity.NewFrameworkId();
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

    public async Task RemoveFramework(FrameworkId framework, FrameworkView? completed)
    {
        var known = false;
        _owners.Remove(framework);
        _drawn.Remove(framework);
        await ChangeIndex(index =>
        {
            known = index.Frameworks.Remove(framework);
            index.Owners.Remove(framework);
        });
        if (known && completed is not null)
        {
            _completed.Enqueue(completed);
            while (_completed.Count > CompletedMax)
            {
                _completed.Dequeue();
            }
        }
    }

    private Task WriteOf(FrameworkId? framework) => framework == _early.Framework ? _early.Write : Task.CompletedTask;

    private Task Write(FrameworkId framework, string? owner)
    {
        var writing = ChangeIndex(index =>
        {
            index.Frameworks.Add(framework);
            if (owner is not null)
            {
                index.Owners.Add(framework, owner);
            }
        });
        // Its grain is made while the disk writes. Among several silos it is the scheduler's first call that says where.
        if (_seen is { Count: 1 })
        {
            _ = WakeEarly(framework);
        }

        return writing;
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

    private async Task ChangeIndex(Action<FrameworkIndexState> change)
    {
        await _indexWrite.WaitAsync();
        try
        {
            change(_index.State);
            await _index.WriteStateAsync();
            _frameworks = [.. _index.State.Frameworks];
        }
        catch
        {
            // The list in memory has changed already and is not to be trusted.
            DeactivateOnIdle();
            throw;
        }
        finally
        {
            _indexWrite.Release();
        }
    }
}
