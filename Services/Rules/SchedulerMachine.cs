using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Services;

/// <summary>What the scheduler takes from the silos' flags.</summary>
/// <param name="Principal">The framework's principal.</param>
/// <param name="HasRole">One role that the masters do not know would have the whole framework refused.</param>
/// <param name="AgentTimeout">The least time for which an agent must be silent before the masters give it up.</param>
internal sealed record SchedulerSettings(string Principal, Func<string, bool> HasRole, TimeSpan AgentTimeout);

/// <summary>
/// Every decision of the scheduler. The silo and the simulator both run it in turns: <see cref="Begin"/>, the inputs, <see cref="Decide"/>,
/// the write, <see cref="ServiceBook.Publish"/>, and only then <see cref="FrameworkSession.Send"/>.
/// </summary>
internal sealed class SchedulerMachine
{
    private readonly IWorkload[] _workloads;
    private DateTimeOffset? _surveyAt;

    public SchedulerMachine(IStoredRecords stored, IServiceAccess access, SchedulerSettings settings, Turn turn)
    {
        _workloads = [Services = new(stored, access, settings.Principal, turn), Jobs = new(stored, access)];
        Session = new(stored.All(ServiceRecords.Framework).GetValueOrDefault(""), settings, Services, _workloads);
        _surveyAt = turn.Now;
    }

    public ServiceBook Services { get; }

    public JobBook Jobs { get; }

    public FrameworkSession Session { get; }

    public DateTimeOffset? NextWake => new[] { Services.NextWake, Jobs.NextWake, Session.NextWake, Services.IsEmpty ? null : _surveyAt }.Min();

    public void Begin(Turn turn) => Services.Begin(turn);

    public void Decide(Turn turn)
    {
        foreach (var workload in _workloads)
        {
            workload.Advance(turn);
            if (Session.Offers.Count > 0)
            {
                Session.Offers.ToList().ForEach(offer => workload.Offer(offer, turn));
                workload.Advance(turn);
            }
        }
    }

    /// <summary>The question to the masters that is due, if any. <see cref="EndSurvey"/> must follow it.</summary>
    public AgentQuery? BeginSurvey(DateTimeOffset now)
    {
        if (Services.IsEmpty || !(_surveyAt <= now))
        {
            return null;
        }

        _surveyAt = null;
        return new(Services.NeedsAgents, ReadsQuota: false, []);
    }

    /// <summary>Null means that the masters did not answer.</summary>
    public void EndSurvey(AgentFacts? facts, Turn turn)
    {
        _surveyAt = turn.Now.AddMilliseconds(1000 + (facts?.Agents?.Count ?? 0));
        if (facts is null)
        {
            Services.ExcuseOutage();
        }
        else
        {
            Services.Observe(facts);
        }
    }
}
