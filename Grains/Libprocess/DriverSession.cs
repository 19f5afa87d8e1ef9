using System.Security.Cryptography;
using System.Text;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Tasks;
using Microsoft.Extensions.Logging;

namespace MesosOrleans.Libprocess;

/// <summary>
/// Subscribes and calls for a libmesos scheduler driver, inside its framework's activation and within that grain's turns.
/// <para>The link lives and ends with the activation. So the loss of a silo cannot look like the driver's exit: the next activation
/// finds the stored <see cref="DriverState"/>, connects, and subscribes again without telling the driver. Only a link that breaks under
/// a live activation starts the failover timeout.</para>
/// </summary>
internal sealed partial class DriverSession(
    FrameworkGrain grain, FrameworkStore store, FrameworkMachine machine, RefusedCalls refused, IPeerLinks links, MasterDowntime downtime,
    DriverLedgerStore ledger, TimeProvider time, ILogger log)
{
    public const string Disconnected = "Framework disconnected";

    /// <summary>A first registration that comes again within this time has crossed its answer.</summary>
    private static readonly TimeSpan RepeatWindow = TimeSpan.FromSeconds(30);

    private readonly IFrameworkGrain _self = grain.AsReference<IFrameworkGrain>();
    private readonly Inbox _inbox = new();
    private readonly Guid _stream = Guid.NewGuid();
    private UnansweredOffers _unanswered = new(membership: null);
    private long _submitted;
    private DriverObserver? _current;
    private DriverState? _exited;
    private DateTimeOffset _registeredAt;
    private bool _wasBehind;
    private bool _isTearingDown;

    public async Task<string?> Register(DriverRegistration registration)
    {
        var driver = registration.Driver;
        if (IsLinkedTo(driver) && !registration.IsReturning && time.GetUtcNow() - _registeredAt < RepeatWindow
            && _current!.Driver.MasterPid == driver.MasterPid && _current.Driver.Principal == driver.Principal)
        {
            _current.Link.SendRegistered(registration);
            return null;
        }

        return await Subscribe(driver, registration.Info, registration);
    }

    /// <summary>Takes over the link of a previous activation, and ends a driver that is no longer admitted.</summary>
    public async Task Resume()
    {
        if (store.State is not { Driver: { } driver, Info: { } info, Ending: false })
        {
            return;
        }

        // A restored framework names no scheduler. The backup may be another cluster's, whose drivers must be left alone.
        var refusal = store.State.Scheduler == Guid.Empty ? "the framework was restored from a backup" : links.Validate(driver);
        if ((refusal ?? (_current is null ? await Subscribe(driver, info, null) : null)) is not { } reason)
        {
            return;
        }

        refused.Add($"The driver at {driver.Pid} was disconnected: {reason}");
        var epoch = _current?.Epoch;
        Close(reason);
        await (epoch is null ? grain.Record.Persist(state => state.Driver = null) : grain.Disconnected(epoch.Value));
    }

    public async Task Tick(FrameworkEffects effects)
    {
        await Resume();
        await StoreOfferState(isUrgentOnly: false);
        if (_current is { Link.IsBehind: true } && !_wasBehind)
        {
            LogBehind(log, _current.Driver.Pid, _current.Info.Id);
        }

        _wasBehind = _current is { Link.IsBehind: true };
        machine.RescindUnanswered(_unanswered, links.MembershipVersion, effects);
    }

    public async Task<Receipt> Submit(string pid, string source, Batch<DriverCall> calls)
    {
        if (FrameworkTenure.HasEnded(store.State))
        {
            return Receipt.Gone;
        }

        await Resume();
        if (_current?.Driver.IsSender(pid, source) != true)
        {
            if (_current?.Driver.Pid == pid)
            {
                // Any other receipt would send an error to the real driver, and so abort it.
                refused.Add($"A call came from {source}, but the driver at {pid} authenticated from {_current.Driver.Source}");
                return Receipt.Taken;
            }

            // A driver exits right after its teardown, so the end of its link may have overtaken the call.
            if (_exited?.IsSender(pid, source) == true && calls.Items.Any(call => call is DriverCall.Teardown))
            {
                await grain.End("its scheduler asked for it");
                return Receipt.Taken;
            }

            return Receipt.UnknownSession;
        }

        await StoreAhead(calls);
        while (_current is { } current && _inbox.Fresh(calls) is [var call, ..] && await TryCarry(current, call))
        {
            _inbox.TryTakeOne(calls, out _);
        }

        await StoreOfferState(isUrgentOnly: true);
        return _current is null || _inbox.Fresh(calls).IsEmpty ? Receipt.Taken : Receipt.Busy;
    }

    /// <summary>The grain has stored a new subscription. A driver that only registers again keeps its link.</summary>
    public void Replace(DriverState? next)
    {
        _exited = null;
        if (next is null || !IsLinkedTo(next))
        {
            Close("Framework failed over");
        }
    }

    /// <summary>The grain calls this for a new subscription before the allocator hears of it.</summary>
    public void RestoreOfferState(DriverState driver)
    {
        if (driver.IsAborted)
        {
            grain.Apply(new SchedulerCall.Deactivate());
        }

        Suppress(driver.SuppressedRoles);
    }

    /// <summary>An error aborts the driver. Without one, the driver notices nothing.</summary>
    public void Close(string? error)
    {
        if (error is not null && !_isTearingDown)
        {
            _current?.Send(new SchedulerEvent.Error(error));
        }

        if (error is not null && _current is not null)
        {
            ledger.Ledger.Reset(store.State.Epoch, []);
            _ = ledger.Flush();
        }

        _current?.Detach();
        _current?.Link.Dispose();
        _current = null;
    }

    private Task StoreAhead(Batch<DriverCall> calls)
    {
        var isDue = false;
        foreach (var call in _inbox.Fresh(calls))
        {
            isDue |= call is DriverCall.Submit submit && ledger.Ledger.Prepare(grain.Id, submit.Call, machine.IsLive);
        }

        return isDue ? ledger.Flush() : Task.CompletedTask;
    }

    private bool IsLinkedTo(DriverState driver) => _current is { Link.Closed.IsCompleted: false } && _current.Driver.Pid == driver.Pid;

    private async Task<string?> Subscribe(DriverState driver, FrameworkInfo info, DriverRegistration? registration)
    {
        // A driver keeps the PIDs of its former offers, so its key must outlast a change of leader.
        var formerKey = store.State.Driver?.Pid == driver.Pid ? store.State.Driver.MessageKey : null;
        driver = driver with { MessageKey = formerKey ?? RandomNumberGenerator.GetHexString(32) };
        var offers = IsLinkedTo(driver) ? machine.Describe(info).Offers : [];
        var former = store.State.Driver?.Pid == driver.Pid ? await ledger.Recall(store.State.Epoch) : new();
        var observer = new DriverObserver(driver, info, _self, ledger, time);
        var subscription = new SchedulerSubscription
        {
            Info = info,
            Scheduler = new Guid(SHA256.HashData(Encoding.UTF8.GetBytes(driver.Pid)).AsSpan(0, 16)),
            First = registration?.Force == true,
            Http = new HttpScheduler(driver.Principal),
            TakesOperations = !driver.IsLegacy,
            Unfinished = [.. former.Launches.Select(launch => launch.Task)],
        };
        var answer = await grain.Subscribe(subscription, observer);
        if (answer.Error is not null)
        {
            return answer.Error;
        }

        _current?.Detach();
        ledger.Ledger.Reset(answer.Epoch.Number, former.Launches);
        _ = former.Launches.IsEmpty ? null : ledger.Flush();
        observer.Open(answer.Epoch, _current?.Link ?? OpenLink(driver));
        _current = observer;
        if (registration is not null)
        {
            _registeredAt = time.GetUtcNow();
            _unanswered = new(links.MembershipVersion);
            observer.Link.SendRegistered(registration);
        }

        foreach (var offer in offers.Select(offer => offer.Id).Union(former.Offers))
        {
            observer.Send(new SchedulerEvent.OfferRescinded(offer));
        }

        return null;
    }

    private IPeerLink OpenLink(DriverState driver)
    {
        var link = links.Open(driver.Pid);
        // If the call in there fails, the grain's pings find the broken link.
        Watch(link).Ignore();
        return link;
    }

    private async Task Watch(IPeerLink link)
    {
        await Task.Yield();
        if (await link.Closed is not { } reason || _current is not { } current || current.Link != link)
        {
            return;
        }

        _exited = current.Driver;
        LogBroken(log, current.Driver.Pid, current.Info.Id, reason);
        // A driver that is still alive would wait for ever.
        using (var last = links.Open(current.Driver.Pid))
        {
            last.Send(current.Driver, current.Info, new SchedulerEvent.Error(Disconnected));
        }

        await _self.Disconnected(current.Epoch);
    }

    /// <summary>Returns false if the grain is too busy for the call.</summary>
    private async ValueTask<bool> TryCarry(DriverObserver current, DriverCall call)
    {
        switch (call)
        {
            case DriverCall.Submit { Call: var unknown } when !FrameworkValidation.Concerns(unknown, store.State.Info!):
                refused.Add("REVIVE or SUPPRESS names a role that the framework does not have");
                break;
            case DriverCall.Submit submit when ledger.Ledger.Withholds(submit.Call):
                // The agent repeats the update, and the driver then acknowledges it again.
                break;
            case DriverCall.Submit submit when ledger.Ledger.IsRepeat(submit.Call):
                break;
            case DriverCall.Submit submit:
                return await grain.Submit(current.Epoch, new Batch<SchedulerCall>(_stream, _submitted++, [submit.Call])) != Receipt.Busy;
            case DriverCall.Teardown:
                _isTearingDown = true;
                await grain.Teardown(current.Epoch);
                break;
            case DriverCall.Update update when await grain.Update(current.Epoch, update.Info) is { Error: { } error }:
                refused.Add($"UPDATE_FRAMEWORK: {error}");
                break;
            case DriverCall.Update update:
                grain.Apply(new SchedulerCall.Revive());
                Suppress(update.SuppressedRoles);
                break;
            case DriverCall.Refused refusal:
                refused.Add(refusal.Reason);
                var (why, now) = ((refusal.Reason, TaskStatusReason.TaskInvalid), time.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0);
                foreach (var task in refusal.Tasks)
                {
                    var lost = LostTask.Told(current.Info.Id!.Value, null, task, why, Guid.NewGuid(), now);
                    current.Send(new SchedulerEvent.TaskUpdated(lost));
                }

                break;
        }

        return true;
    }

    private void Suppress(string[] roles)
    {
        if (roles.Length > 0)
        {
            grain.Apply(new SchedulerCall.Suppress { Roles = [.. roles] });
        }
    }

    /// <summary>A revive is urgent, because a takeover that lost it would leave the framework without offers.</summary>
    private async ValueTask StoreOfferState(bool isUrgentOnly)
    {
        if (_current is null || downtime.IsDatabaseDown || store.State is not { Driver: { } stored, Info: { } info })
        {
            return;
        }

        string[] suppressed = [.. info.AllRoles().Where(machine.IsSuppressed)];
        if (stored.IsAborted == machine.Active || !stored.SuppressedRoles.All(suppressed.Contains)
            || (!isUrgentOnly && stored.SuppressedRoles.Length != suppressed.Length))
        {
            await grain.Record.Persist(state => state.Driver = stored with { IsAborted = !machine.Active, SuppressedRoles = suppressed });
        }
    }

    [LoggerMessage(6211, LogLevel.Information, "The link to the driver at {Pid} of framework {Framework} broke: {Reason}")]
    private static partial void LogBroken(ILogger log, string pid, FrameworkId? framework, string reason);

    [LoggerMessage(6212, LogLevel.Warning, "The driver at {Pid} of framework {Framework} does not read its messages, so its events wait")]
    private static partial void LogBehind(ILogger log, string pid, FrameworkId? framework);
}
