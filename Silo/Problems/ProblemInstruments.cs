using System.Diagnostics.Metrics;
using MesosOrleans.Api;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Silo.Problems;

/// <summary>
/// The problems, services and jobs as metrics. A collection shows the last reading and starts the next, so a cluster that nobody
/// monitors reads nothing.
/// </summary>
internal sealed class ProblemInstruments
{
    public const string MeterName = "MesosOrleans.Problems";

    /// <summary>Reading takes at most a tenth of the time, but one slow reading must not leave the values old for long.</summary>
    private const int RestFactor = 10, MaxRestSeconds = 15;

    private readonly Func<Task<ProblemFacts>> _read;
    private readonly TimeProvider _time;
    private Task _reading = Task.CompletedTask;
    private ProblemFacts _facts = new(default);
    private Measurement<int>[] _counts = [];

    public ProblemInstruments(IMeterFactory meters, Func<Task<ProblemFacts>> read, TimeProvider time)
    {
        (_read, _time) = (read, time);
        var meter = meters.Create(MeterName);
        meter.CreateObservableGauge("problems.open", Counts, null, "The problems of 'mesos status', by kind.");
        meter.CreateObservableGauge(
            "service.copies_wanted", () => ByService(one => one.Wanted), null, "Copies that one service should have.");
        meter.CreateObservableGauge(
            "service.copies_ready", () => ByService(one => one.Tasks.Count(copy => WorkProblems.IsReady(one, copy))), null,
            "Copies of one service that are healthy and ready.");
        meter.CreateObservableGauge(
            "service.backup_age_seconds", BackupAges, null, "The age of the last good backup of one service, for its worst copy.");
        meter.CreateObservableGauge("job.runs_active", () => ByJob(one => one.Active.Length), null, "Runs of one job that wait or run.");
        meter.CreateObservableCounter(
            "job.runs_succeeded", () => ByJob(one => one.SuccessCount), null, "Runs of one job that have succeeded.");
        meter.CreateObservableCounter("job.runs_failed", () => ByJob(one => one.FailureCount), null, "Runs of one job that have failed.");
    }

    private static KeyValuePair<string, object?> Tag(string name, string value) => new(name, value);

    private IEnumerable<Measurement<long>> ByService(Func<ServiceStatus, long> value) =>
        _facts.Services.Services.Select(one => new Measurement<long>(value(one), Tag("service", one.Definition.Id[1..])));

    private IEnumerable<Measurement<long>> BackupAges() =>
        from service in _facts.Services.Services
        let oldest = service.Backups.Min(copy => copy.SucceededAt)
        where oldest is not null
        select new Measurement<long>((long)(_facts.Now - oldest.Value).TotalSeconds, Tag("service", service.Definition.Id[1..]));

    // Prometheus has a label 'job' of its own.
    private IEnumerable<Measurement<long>> ByJob(Func<Job, long> value) =>
        _facts.Jobs.Select(one => new Measurement<long>(value(one), Tag("name", one.Definition.Id)));

    private Measurement<int>[] Counts()
    {
        if (_reading.IsCompleted) _reading = Task.Run(Refresh);
        return _counts;
    }

    private async Task Refresh()
    {
        var began = _time.GetTimestamp();
        var problems = ProblemRules.Of(_facts = await _read());
        _counts = [.. Problem.Kinds.Select(kind => new Measurement<int>(problems.Count(one => one.Kind == kind), Tag("kind", kind)))];
        await Task.Delay(TimeSpan.FromSeconds(Math.Min(_time.GetElapsedTime(began).TotalSeconds * RestFactor, MaxRestSeconds)), _time);
    }
}
