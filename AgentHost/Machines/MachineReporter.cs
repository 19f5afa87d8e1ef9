using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Detection;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Volumes.Csi;
using MesosOrleans.Flags;
using MesosOrleans.Machines;
using MesosOrleans.Sessions;

namespace MesosOrleans.AgentHost.Machines;

/// <summary>Reports the machine's health and actions to the masters, and runs the action that they order in their answer.</summary>
internal sealed partial class MachineReporter(
    FlagValues flags, string workDirectory, AgentService agent, EffectsService effects, SiloClock clock, TimeProvider time,
    TaskLauncherClient launcher, ILogger<MachineReporter> log, CsiMountCheck? mounts = null) : BackgroundService
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    /// <summary>An agent with actions asks more often, because a roll waits until it does.</summary>
    private static readonly TimeSpan ActionsInterval = TimeSpan.FromSeconds(5), QuietInterval = TimeSpan.FromSeconds(30);

    /// <summary>A smaller change of the clock's offset waits for the next report.</summary>
    private static readonly TimeSpan OffsetStep = TimeSpan.FromSeconds(5);

    private readonly Guid _incarnation = Guid.NewGuid();
    private readonly ActionRunner _actions = new(new(flags.Get(MachineFlags.ActionsDir)), Path.Combine(workDirectory, "actions"));

    private readonly MachineProbes _probes =
        new(launcher, new(flags.Get(MachineFlags.ProbesDir)), workDirectory, flags.Get(MachineFlags.ProbeTimeout), time, mounts);

    private (Task<ImmutableArray<Observation>> Results, ActionStatus? After, long At)? _probing;
    private MachineReport? _report;
    private long _probedAt;
    private (Epoch Epoch, MachineReport Report, long At)? _sent;
    private MachineWatch? _watch;
    private bool _probedWhileFull;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Tick, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await Probe(stoppingToken);
                await Report().WaitAsync(stoppingToken);
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                LogNotReported(log, e.Message);
            }
        }
    }

    // The end of an action is reported only together with probes that ran after it.
    private async Task Probe(CancellationToken cancel)
    {
        var run = _watch?.Order is { } order ? _actions.Status(order.Id) : null;
        TakeResults();

        // Until the masters hear of a full disk, they send more work that is refused.
        var hasJustFilled = effects.HasFoundFullDisk && !_probedWhileFull;
        if (_probing is not { } last || (last.Results.IsCompleted
            && (hasJustFilled || run != last.After || time.GetElapsedTime(last.At) >= flags.Get(MachineFlags.ProbeInterval))))
        {
            // A sick agent gets no launch, which would otherwise make it free space.
            var wasSick = _report?.Observations.Any(MachineProbes.IsDiskError) == true;
            if (wasSick) _ = effects.CheckDisk();

            _probedWhileFull = effects.HasFoundFullDisk;
            _probing = (_probes.Run(), run, time.GetTimestamp());
            await Task.WhenAny(_probing.Value.Results, Task.Delay(Tick, time, cancel));
            TakeResults();
        }
    }

    private void TakeResults()
    {
        if (_probing is ({ IsCompletedSuccessfully: true } results, var after, var at))
        {
            _probedAt = at;
            _report ??= new() { Incarnation = _incarnation, BootId = MachineFactsService.BootId() };
            _report = _report with { Observations = results.Result, Run = after };
        }
    }

    private async Task Report()
    {
        if (_report is null || agent.Session?.MachineLine is not var (masters, slave, epoch) || !IsDue(epoch, _report))
        {
            return;
        }

        var before = _watch?.Order;
        var report = _report with
        {
            Actions = _actions.Programs.Names(),
            ProbeAge = time.GetElapsedTime(_probedAt),
            WantsTime = true,
            ClockOffset = clock.Offset,
            Version = ProgramFlags.Version,
        };
        var askedAt = time.GetTimestamp();
        var answer = await masters.ReportMachine(slave, epoch, report);
        if (answer?.SiloTime is { } siloTime) clock.Record(siloTime, askedAt);

        _watch = answer is { IsOnlyTime: true } ? null : answer;
        _sent = (epoch, report, time.GetTimestamp());
        if (_watch?.Order is { } order && order.Incarnation == _incarnation && order != before)
        {
            LogOrdered(log, order.Action, order.Id);
            _ = _actions.Start(order);
        }
    }

    private bool IsDue(Epoch epoch, MachineReport report) => _watch is not null || _sent is not { } sent || sent.Epoch != epoch
        || !sent.Report.Observations.SequenceEqual(report.Observations) || HasClockNews(sent.Report.ClockOffset)
        || time.GetElapsedTime(sent.At) >= (flags.Get(MachineFlags.ActionsDir) is null ? QuietInterval : ActionsInterval);

    private bool HasClockNews(TimeSpan? sent) =>
        clock.Offset is { } offset && (sent is null || (offset - sent.Value).Duration() >= OffsetStep);

    [LoggerMessage(6110, LogLevel.Debug, "The machine's report did not reach the masters: {Reason}")]
    private static partial void LogNotReported(ILogger log, string reason);

    [LoggerMessage(6111, LogLevel.Information, "The masters order action {Action}; its output is in actions/{Id}/output")]
    private static partial void LogOrdered(ILogger log, string action, Guid id);
}
