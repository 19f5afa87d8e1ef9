using MesosOrleans.Api;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Routing;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;

namespace MesosOrleans.Services;

/// <summary>What one reader may see of the cluster at one moment. A part that could not be read is empty, and is named in Unread.</summary>
internal sealed record ProblemFacts(DateTimeOffset Now)
{
    public ServicesView Services { get; init; } = new();

    /// <summary>Newest first.</summary>
    public IReadOnlyList<Deployment> Deployments { get; init; } = [];

    public IReadOnlyList<Job> Jobs { get; init; } = [];

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<ExpiredJob> ExpiredJobs { get; init; } = [];

    public IReadOnlyList<SlaveView> Agents { get; init; } = [];

    public MachinesView Machines { get; init; } = new();

    public IReadOnlyDictionary<FrameworkId, FrameworkInfo> OfferHolders { get; init; } = new Dictionary<FrameworkId, FrameworkInfo>();

    /// <summary>Whether the log has a quorum, and what is wrong with each replica that does not vote.</summary>
    public (bool HasQuorum, string[] Faults)? Log { get; init; }

    public IReadOnlyList<(string Name, DateTimeOffset Expires, TimeSpan Lifetime)> Certificates { get; init; } = [];

    /// <summary>How far each silo's clock is ahead of the answering one's.</summary>
    public IReadOnlyList<(string Silo, TimeSpan Offset)> SiloClocks { get; init; } = [];

    /// <summary>False if the operator has chosen a user with <c>--default_user</c>.</summary>
    public bool IsNobodyTheDefault { get; init; }

    public IReadOnlyList<(string Part, string Reason)> Unread { get; init; } = [];

    /// <summary>Why no agent takes a service or job, by its ID, or null.</summary>
    public Func<string, string?> WhyWaiting { get; init; } = _ => null;

    /// <summary>The timelines of <see cref="WorkProblems.Suspect"/> copies, by task ID.</summary>
    public Dictionary<string, IReadOnlyList<TaskEvent>> Timelines { get; init; } = [];

    public Dictionary<string, ServiceAddress[]> Addresses { get; init; } = [];

    /// <summary>By the service's ID.</summary>
    public Dictionary<string, FailingClients> FailingClients { get; init; } = [];

    /// <summary>The IDs of the services that are scaled to 0.</summary>
    public HashSet<string> Suspended { get; init; } = [];

    /// <summary>Why a new copy would be refused, by the service's ID.</summary>
    public Dictionary<string, string> LaunchErrors { get; init; } = [];

    /// <summary>The secrets that have changed since a copy started.</summary>
    public Func<ServiceTask, IEnumerable<(string Name, DateTimeOffset SetAt)>> NewerSecrets { get; init; } = _ => [];

    /// <param name="copy">The copy.</param>
    /// <param name="container">The task of the pod's container that is meant, unless that is the one that has failed.</param>
    public ProblemTask? TaskOf(ServiceTask? copy, string? container = null)
    {
        if (copy is null) return null;

        return new(Services.FrameworkId ?? "", container ?? copy.CauseId, copy.AgentId)
        {
            ExecutorId = copy.Containers.IsEmpty ? null : TaskIds.OfPodExecutor(copy.Id),
        };
    }
}
