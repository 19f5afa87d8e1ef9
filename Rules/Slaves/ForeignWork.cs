using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;

namespace MesosOrleans.Slaves;

/// <summary>
/// Separates an agent's tasks from another principal that claimed their framework's ID while the registry lacked it and the agent was
/// away. The tasks run on (invariant 11). To the framework, the agent looks empty and makes no offers.
/// </summary>
internal sealed class ForeignWork(Dictionary<FrameworkId, string> principals)
{
    public const double RefuseSeconds = 60;

    private HashSet<FrameworkId>? _isolated;

    /// <summary>The owners that the agent named when it registered.</summary>
    public Dictionary<FrameworkId, string> Principals => principals;

    public static ForeignWork? Of(IEnumerable<FrameworkInfo> frameworks)
    {
        ForeignWork? work = null;
        foreach (var framework in frameworks)
        {
            if (framework is { Id: { } id, Principal: [_, ..] principal }) (work ??= new([])).Principals[id] = principal;
        }

        return work;
    }

    public static bool Conflicts(string? claimant, string? owner) => claimant is not null && owner is not null && claimant != owner;

    public bool IsIsolated(FrameworkId framework) => _isolated?.Contains(framework) == true;

    public void Isolate(FrameworkId framework) => (_isolated ??= []).Add(framework);

    /// <summary>Removes the facts that would show isolated tasks. Their updates are acknowledged here, so that a drain can end.</summary>
    public void Filter(SlaveWork work, SlaveEffects effects)
    {
        if (_isolated is null) return;
        var withheld = effects.Facts.FindAll(one => IsIsolated(one.Item1));
        effects.Facts.RemoveAll(one => IsIsolated(one.Item1));
        foreach (var (framework, fact) in withheld)
        {
            switch (fact)
            {
                case SlaveFact.TasksListed listed:
                    foreach (var pending in listed.Pending) work.Acknowledge(framework, new(pending.Status.TaskId, pending.Uuid), effects);
                    effects.Facts.Add((framework, new SlaveFact.TasksListed(listed.SlaveEpoch, [], [])));
                    break;
                case SlaveFact.TaskUpdated { Update: var update }:
                    work.Acknowledge(framework, new(update.Status.TaskId, update.Uuid), effects);
                    break;
                case SlaveFact.SlaveLost lost:
                    effects.Facts.Add((framework, lost with { Last = null }));
                    break;
            }
        }
    }
}
