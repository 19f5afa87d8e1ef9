using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;

namespace MesosOrleans.Authorization;

/// <summary>The Unix users whose processes the agents wall in.</summary>
internal sealed class TeamTable(IEnumerable<TeamIdentity> identities)
{
    private readonly Dictionary<string, TeamIdentity> _byUser = identities.ToDictionary(one => one.User);

    public static TeamTable None { get; } = new([]);

    public bool IsEmpty => _byUser.Count == 0;

    public TeamIdentity this[string user] => _byUser[user];

    /// <summary>The identities of the task's user and of its executor's.</summary>
    public ImmutableArray<TeamIdentity> Of(TaskInfo task, FrameworkInfo framework)
    {
        if (_byUser.Count == 0) return [];

        string[] users = [TaskValidation.UserOf(task, framework), TaskValidation.ExecutorUserOf(task, framework)];
        return [.. users.Distinct().Select(_byUser.GetValueOrDefault).OfType<TeamIdentity>()];
    }

    public ProcessRequest Mark(ProcessRequest request) => _byUser.ContainsKey(request.User) ? request with { IsOfTeam = true } : request;
}
