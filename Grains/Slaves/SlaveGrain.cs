using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Failover;
using MesosOrleans.Links;
using MesosOrleans.Maintenance;
using MesosOrleans.Metrics;
using MesosOrleans.Protocol;
using MesosOrleans.Reservations;
using MesosOrleans.Sessions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using static MesosOrleans.Slaves.SlaveLog;

namespace MesosOrleans.Slaves;

/// <summary>Hosts one <see cref="SlaveMachine"/>: carries what follows from its steps to the agent, the frameworks, the allocator and the registrar.</summary>
/// <remarks>Orleans need not watch it for idleness: it has to probe its agent however little is said.</remarks>
[GrainType("slave"), KeepAlive]
internal sealed partial class SlaveGrain : Grain, ISlaveGrain, IInternalSlaveGrain, IOwned
{
    /// <summary>A silent agent delays a pass of the census by this much. A later answer counts in the next pass.</summary>
    private static readonly TimeSpan CensusPingTimeout = TimeSpan.FromSeconds(1);

    private readonly MasterSettings _settings;
    private readonly MasterInstruments _instruments;
    private readonly TimeProvider _time;
    private readonly ILogger<SlaveGrain> _log;
    private readonly MasterIdentity _identity;
    private readonly MasterDowntime _downtime;
    private readonly SlaveChannels _channels;
    private readonly LedgerReporter _ledger;
    private readonly SlaveRegistryClient _registry;
    private readonly IUserDirectory? _users;
    private SlaveId? _id;
    private OperationWaiters? _operators;
    private DateTimeOffset? _registeredAt;
    private DateTimeOffset? _reregisteredAt;
    private string? _owner;
    private (Values.Resources Resources, DateTimeOffset Since)? _onOffer;
    private TimeSpan _downtimeSeen;

    /// <summary>Only the first change after a description is logged, so a cluster that nobody follows pays nothing.</summary>
    private bool _isDescribed = true;

    public SlaveGrain(
        MasterSettings settings, MasterIdentity identity, PoolClient pool, MasterDowntime downtime, MasterInstruments instruments,
        TimeProvider time, ILogger<SlaveGrain> log, IServiceProvider services)
    {
        _users = services.GetService<IUserDirectory>();
        _settings = settings;
        _identity = identity;
        (_downtime, _downtimeSeen) = (downtime, downtime.Total);
        _instruments = instruments;
        _time = time;
        _log = log;
        Gauges = new(instruments);
        _channels = new(this, GrainFactory, instruments, time, log);
        _ledger = new(this, _channels, pool, new(settings.OfferTimeout), time, log);
        _registry = new(this, _channels, _ledger, GrainFactory, pool, settings, instruments, time, log);
    }

    string? IOwned.Owner => _owner;

    internal Guid Activation { get; } = Unique.Next();

    internal SlaveEffects Effects { get; } = new();

    internal SlaveGauges Gauges { get; }

    internal SlaveLifecycle Lifecycle { get; private set; } = null!;

    internal SlaveId Id => _id ??= new(this.GetPrimaryKeyString());

    internal SlaveMachine? Machine => Lifecycle.Machine;

    private double Now => _time.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        var health = new HealthProbe(_settings.MaxSlavePingTimeouts, this.GetGrainId().GetUniformHashCode());
        Lifecycle = new SlaveLifecycle(Id, Activation, health, _identity.NewOfferId, Guid.NewGuid)
        {
            IsRateLimited = _settings.Partitions.RemovalInterval is not null,
        };
        NoteChange();
        var period = _settings.SlavePingTimeout;
        this.RegisterGrainTimer(Probe, new GrainTimerCreationOptions(health.FirstTick(period), period));
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        NoteChange();
        Gauges.Clear();
        _ledger.Reports.Stop();
        _registry.Stop();
        _channels.Agent?.Commands.Close();
        _channels.Frameworks.Close();
        return Task.CompletedTask;
    }

    public async Task<RegisterAnswer> Register(AgentRegistration registration, IAgentObserver agent)
    {
        // A silo calls for a Mesos agent, and has authenticated it.
        var principal = Caller.Principal ?? (registration.Info.LibprocessAddress is null ? null : registration.Info.Principal);
        var marked = AgentEligibility.Mark(registration.Info, _settings);
        if (!ReferenceEquals(marked, registration.Info) || (marked.Id, marked.Principal) != (Id, principal))
        {
            registration = registration with { Info = marked with { Id = Id, Principal = principal } };
        }

        if (SlaveValidation.Judge(registration) is { } unsound)
        {
            throw new InvalidOperationException(unsound);
        }

        if (registration.Again)
        {
            _instruments.ReregisterSlave.Add(1);
        }

        var admitted =
            Lifecycle.BeginRegistration() ? (await _registry.Readmit(registration.Info, registration.Number)).UnlessForbidden() : null;
        ApplyMaintenance(registration.Info, admitted?.Maintenance);
        switch (Lifecycle.JudgeRegistration(registration, admitted))
        {
            case RegistrationVerdict.Removed:
                LogRefused(_log, Id.Value, Lifecycle.RemovalMessage!);
                return new RegisterAnswer { Shutdown = Lifecycle.RemovalMessage };
            case RegistrationVerdict.Rebooted:
                _registry.Monitor.Remove(Lifecycle.RemoveRebooted(registration.Info));
                return new RegisterAnswer { Shutdown = $"Slave {Id} holds nothing that outlasts a reboot" };
            case RegistrationVerdict.RemovalPending:
                throw new InvalidOperationException($"slave {Id} is being removed; its registration waits for the outcome");
            case RegistrationVerdict.Stale:
                throw new InvalidOperationException($"slave {Id} has registered since this registration was composed");
        }

        _owner = registration.Info.Principal;
        var epoch = new Epoch(Guid.NewGuid(), registration.Number);
        _channels.OpenAgent(epoch, agent);
        if (registration.Again && _registeredAt is null)
        {
            _instruments.SlaveReregistrations.Add(1);
        }

        _reregisteredAt = _registeredAt is null ? null : _time.GetUtcNow();
        _registeredAt ??= _time.GetUtcNow();
        Lifecycle.OpenSession(registration, epoch, admitted!, Effects);
        LogRegistered(_log, Id.Value, registration.Info.Hostname, epoch.ToString(), registration.Tasks.Length);
        CarryOut();
        return new RegisterAnswer
        {
            Epoch = epoch,
            PingInterval = _settings.SlavePingTimeout,
            IsHeard = Machine!.Connected,
            Protocol = ProtocolVersion.Current,
        };
    }

    public Task<Receipt> Report(Epoch epoch, Batch<AgentFact> facts)
    {
        if (_channels.Heard(epoch) is not { } agent)
        {
            _instruments.Count(facts.Items.AsSpan(), null);
            _instruments.Dropped.Add(facts.Items.Length);
            return Task.FromResult(Receipt.UnknownSession);
        }

        var fresh = agent.Facts.Take(facts);
        _instruments.Count(fresh, Machine!);
        Lifecycle.Report(fresh, Effects);
        ReportFailures();
        // What the ends have freed is offered in a moment, mostly to whom they are told: both travel in one call.
        CarryOut(untilOffered: !Machine!.IsLedgerTold);
        return Task.FromResult(Receipt.Taken);
    }

    // An agent that has left its link for a gateway must register again, because commands would still go to the link.
    public Task<Receipt> Confirm(Epoch epoch) =>
        _channels.Agent?.Link is null ? ConfirmSession(epoch) : Task.FromResult(Receipt.UnknownSession);

    Task<RegisterAnswer> IInternalSlaveGrain.Register(AgentRegistration registration, LinkAddress link, LinkClaim claim) =>
        Register(registration, Reach(link, claim));

    Task<Receipt> IInternalSlaveGrain.Attach(Epoch epoch, LinkAddress link, LinkClaim claim)
    {
        var agent = _channels.Agent;
        var session = agent?.Link?.Claim is { } current ? new AttachedSession(agent.Epoch, _owner, current) : null;
        var verdict = AttachRule.Judge(session, new(epoch, Caller.Principal, claim));
        if (verdict == AttachVerdict.Move)
        {
            agent!.MoveTo(Reach(link, claim));
        }

        return verdict == AttachVerdict.Unknown ? Task.FromResult(Receipt.UnknownSession) : ConfirmSession(epoch);
    }

    private LinkedAgent Reach(LinkAddress link, LinkClaim claim) =>
        ServiceProvider.GetRequiredService<LinkRelayClient>().Reach(link, claim);

    private Task<Receipt> ConfirmSession(Epoch epoch)
    {
        if (_channels.Heard(epoch) is not { } agent)
        {
            return Task.FromResult(Receipt.UnknownSession);
        }

        if (!Machine!.Questions.IsEmpty)
        {
            // The ping may have been lost with the silo that the agent was connected to.
            _ = _channels.Ping(agent);
        }

        return Task.FromResult(Receipt.Taken);
    }

    public async Task<Receipt> Submit(FrameworkSubmission submission)
    {
        if (Lifecycle.NeedsLookup)
        {
            await LookUp();
        }

        RoleGrants? grants = null;
        var teams = _users?.Teams ?? TeamTable.None;
        if (GatedLaunches.NeedGrants(submission, teams))
        {
            grants = await ServiceProvider.GetRequiredService<RoleGrantStore>().ReadOrLastKnown();
            if (grants is null) return Receipt.Busy;
        }

        TeamAllowances? allowances = null;
        if (GatedLaunches.NeedAllowances(submission, teams))
        {
            allowances = await ServiceProvider.GetRequiredService<TeamAllowanceStore>().ReadOrLastKnown();
            if (allowances is null) return Receipt.Busy;
        }

        var factsWaiting = _channels.Frameworks.Find(submission.Framework.Id!.Value)?.Count ?? 0;
        var judgement = Lifecycle.JudgeCalls(submission.Calls, _channels.Agent?.Commands.Count ?? 0, factsWaiting);
        switch (judgement.Verdict)
        {
            case CallsVerdict.Superseded:
                DeactivateOnIdle();
                break;
            case CallsVerdict.AskAgent:
                _ = _channels.Ping(_channels.Agent!);
                break;
        }

        var needsSecrets = submission.Calls.Items.Any(call => call is FrameworkCall.Accept it && it.Tasks.Any(TaskSecrets.AreUsedBy));
        if (needsSecrets && Machine is not null && (Machine.Secrets = ServiceProvider.GetRequiredService<ISecretSource>().Catalog) is null)
        {
            return Receipt.Busy;
        }

        Machine?.Grants = grants;
        Machine?.Teams = teams;
        Machine?.TeamAllowances = allowances;
        var result = Lifecycle.Submit(submission, judgement, Now, Effects);
        Machine?.Grants = null;
        Machine?.Secrets = null;
        switch (result)
        {
            case { Receipt: Receipt.UnknownSession }:
                _instruments.Dropped.Add(submission.Calls.Items.Length);
                break;
            case { Receipt: Receipt.Gone }:
                _channels.CountLost(submission.Calls.Items);
                break;
            case { HasEffects: true }:
                _instruments.InvalidMessages.AddAny(result.LostMessages);
                CarryOut();
                break;
        }

        return result.Receipt;
    }

    public async Task<CensusAnswer> ListFrameworks(Epoch round, long membershipVersion)
    {
        if (!await ServiceProvider.GetRequiredService<MembershipFence>().Reaches(membershipVersion))
        {
            return CensusAnswer.AskDirectly;
        }

        if (Lifecycle.NeedsLookup)
        {
            await LookUp();
        }

        var answer = Lifecycle.AnswerCensus(round, out var needsPing);
        if (!needsPing)
        {
            return answer;
        }

        await _channels.Ping(_channels.Agent!).WaitAsync(CensusPingTimeout, _time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        answer = Lifecycle.AnswerCensus(round, out needsPing);
        // Another session may have begun meanwhile.
        _ = needsPing ? _channels.Ping(_channels.Agent!) : null;
        return answer;
    }

    public Task<LedgerReport> Offer(ImmutableArray<OfferRequest> requests)
    {
        if (Machine?.AnswerOutdated(requests.AsSpan()) is { } latest)
        {
            return Task.FromResult(latest);
        }

        Machine?.Offer(requests.AsSpan(), Effects);
        _ledger.WatchNewOffers();
        // Before the rest is carried out: the allocator needs no call for what this answer tells.
        var report = ReportLedger();
        CarryOut();
        return report;
    }

    public Task<OperationRefusal?> Apply(OfferOperation operation)
    {
        var record = new OperationRecord(Guid.NewGuid(), null, operation);
        var refusal = Lifecycle.Apply(record, Now, Effects);
        CarryOut();
        return refusal is null ? (_operators ??= new(_time)).Wait(record.Uuid) : Task.FromResult<OperationRefusal?>(refusal);
    }

    public Task RescindOffers()
    {
        Machine?.RescindAll(Effects);
        CarryOut();
        return Task.CompletedTask;
    }

    public Task SetMaintenance(SlaveInfo info, MaintenanceNotice notice)
    {
        ApplyMaintenance(info, notice);
        return Task.CompletedTask;
    }

    public Task Drain(SlaveDrain? drain)
    {
        Machine?.Drain(drain, Effects);
        CarryOut();
        return drain is { IsDone: true, MarksGone: true } && Machine is not null ? MarkGone(Machine.Info) : Task.CompletedTask;
    }

    public Task<LedgerReport> ReportLedger() => Task.FromResult(Lifecycle.ReportLedger());

    public Task<SlaveView> Describe() => Show(
        Machine?.Describe(_registeredAt, _reregisteredAt)
        ?? new SlaveView { Info = new SlaveInfo { Hostname = "", Id = Id } });

    public Task<SlaveView> Summarize() => Show(
        Machine?.Summarize(_registeredAt, _reregisteredAt) is { } view
        ? view with
        {
            OfferedSince = _onOffer?.Since,
            HeardAt = _channels.HeardAt,
            ClockOffset = Mailbox.LastReport?.ClockOffset,
            Version = Mailbox.LastReport?.Version,
        }
        : new SlaveView { Info = new SlaveInfo { Hostname = "", Id = Id } });

    public Task<bool> Wake(SlaveInfo info)
    {
        NoteChange();
        var isSettled = Lifecycle.Wake(info);
        _registry.WakeMesosAgent();
        // The allocator may have heard last of an activation that another silo was lost with.
        _ledger.Reports.Raise();
        return Task.FromResult(isSettled);
    }

    public Task<bool> ConfirmRemoval(Guid activation) => Task.FromResult(Lifecycle.ConfirmsRemoval(activation));

    public Task Expire(SlaveInfo info) => TimeOut(Lifecycle.Expire(info), wasQueued: false);

    public Task<bool> TimeOut() => TimeOut(Lifecycle.TimeOut(), wasQueued: true);

    public Task Prune(SlaveInfo info) => Task.FromResult(_registry.Monitor.Remove(Lifecycle.Prune(info)));

    public Task MarkGone(SlaveInfo info) => Task.FromResult(_registry.Monitor.Remove(Lifecycle.MarkGone(info)));

    public Task<Receipt> Unregister(Epoch epoch)
    {
        _instruments.UnregisterSlave.Add(1);
        var (receipt, order) = Lifecycle.Unregister(epoch);
        if (_registry.Monitor.Remove(order)) _registry.RemovalCounter = _instruments.UnregisteredRemovals;
        return Task.FromResult(receipt);
    }

    /// <param name="untilOffered">Facts are held until the allocator has answered, and no longer than an outbox holds anything.</param>
    internal void CarryOut(bool untilOffered = false)
    {
        NoteChange();
        Lifecycle.AnnounceMaintenance(Effects);
        Machine?.Foreign?.Filter(Machine.Work, Effects);
        _channels.Send(untilOffered);
        _instruments.Operations.CountEnded(Effects.EndedOperations);
        _operators?.Complete(Effects.EndedOperations);
        if (Effects.RefusedForSecrets > 0)
        {
            ServiceProvider.GetRequiredService<SecurityInstruments>().RefusedLaunches.Add(Effects.RefusedForSecrets);
        }

        Effects.Clear();
        if (Machine is null)
        {
            return;
        }

        Machine.Operations.ObserveUse(_time.GetUtcNow());
        if (Machine.OfferCount == 0) _onOffer = null;
        Gauges.ShowOperations(Machine.Operations.Records);
        if (!Lifecycle.HasSession) _channels.CloseAgent();
        _registry.UpdateIfDue();
        Gauges.Show(
            _registeredAt is not null && Lifecycle.RemovalMessage is null && !Lifecycle.IsUnreachable,
            Machine.Connected, Machine.OfferCount, Machine.Total, Machine.Used, Machine.Offered);
        _ledger.ReportIfDue();
    }

    private Task<TView> Show<TView>(TView view)
    {
        _isDescribed = true;
        return Task.FromResult(view);
    }

    private void NoteChange()
    {
        if (_isDescribed) ServiceProvider.GetRequiredService<SlaveChangeLog>().Add(Id);
        _isDescribed = false;
    }

    private Task<bool> TimeOut(RemovalOrder? order, bool wasQueued)
    {
        if (order is not null) _registry.CountTimeout(wasQueued);
        return Task.FromResult(_registry.Monitor.Remove(order));
    }

    private Task Probe(CancellationToken cancel)
    {
        if (Machine is { OfferCount: > 0, Offered: var offered } && offered != _onOffer?.Resources)
        {
            NoteChange();
            _onOffer = (offered, _time.GetUtcNow());
        }

        var plan = _registry.Monitor.Probe(_downtime.HasGrown(ref _downtimeSeen));
        if (plan.Disconnected)
        {
            LogSilent(_log, Id.Value);
            _channels.RequestConfirmation();
        }

        if (plan.Action == ProbeAction.AwaitAgent) _registry.WakeMesosAgent();
        if (plan.Action == ProbeAction.Remove) _registry.CountTimeout(wasQueued: false);
        return Task.CompletedTask;
    }

    private async Task LookUp()
    {
        var found = await GrainFactory.Registrar().Find(Id);
        // The census interleaves with other calls.
        if (Lifecycle.NeedsLookup)
        {
            NoteChange();
            Lifecycle.RecordLookup(found);
            // Only this answer says whether the slave is unreachable.
            if (Machine is not null) _registry.Monitor.AwaitAgent();
        }
    }

    internal void ApplyMaintenance(SlaveInfo info, MaintenanceNotice? notice)
    {
        if (notice is not null && !_registry.Monitor.Remove(Lifecycle.SetMaintenance(info, notice, Effects)) && _channels.Agent is not null)
        {
            CarryOut();
        }
    }
}
