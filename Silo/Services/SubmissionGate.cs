using System.Collections.Immutable;
using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Protocol;
using MesosOrleans.Services;

namespace MesosOrleans.Silo.Services;

/// <summary>
/// Asks the <see cref="LaunchGate"/> about a definition when it is submitted or planned. A definition passes if its role's grants
/// suffice, alone or with the flags of any one agent.
/// </summary>
internal sealed class SubmissionGate(RoleGrantStore store, IServiceAccess access, IGrainFactory grains, IUserDirectory? users = null)
{
    private const int CallsAtOnce = 32;

    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns the refusals by the definitions' IDs.</summary>
    /// <param name="definitions">What to judge.</param>
    /// <param name="agents">The agents, if the caller has read them already.</param>
    public async Task<Dictionary<string, string>> Judge(
        IEnumerable<(string Id, TaskTemplate Task)> definitions, IReadOnlyList<Slaves.SlaveView>? agents = null)
    {
        Dictionary<string, string> refusals = [];
        RoleGrants? grants = null;
        List<ImmutableArray<string>>? allowances = null;
        foreach (var (id, task) in definitions)
        {
            // Most definitions need neither the registry nor the agents.
            if (Validate(task, RoleGrants.None, [], _ => true) is null) continue;

            var known = grants ??= await store.Read();
            bool IsPortOfOthers(int port) => known.IsPortOfOthers(task.Role, port);
            if (Validate(task, known, [], IsPortOfOthers) is not { } refusal) continue;

            allowances ??= agents?.Select(agent => known.AllowedOn(agent.Info, agent.Allowance)).ToList() ?? await ReadAllowances(known);
            if (!allowances.Exists(allowed => Validate(task, known, allowed, IsPortOfOthers) is null)) refusals[id] = refusal;
        }

        return refusals;
    }

    private string? Validate(TaskTemplate task, RoleGrants grants, ImmutableArray<string> allowed, Func<int, bool> isPortOfOthers) =>
        TemplateRequests.Of(task, access.DefaultUser, isPortOfOthers).Select((users?.Teams ?? TeamTable.None).Mark)
            .Select(request => LaunchGate.Validate(request, [.. grants.GrantedTo(request), .. allowed]))
            .FirstOrDefault(refusal => refusal is not null);

    /// <summary>An agent that does not answer may allow more than the others, so the launch must decide (invariant 11).</summary>
    private async Task<List<ImmutableArray<string>>> ReadAllowances(RoleGrants grants)
    {
        var agents = (await grains.Registrar().Read()).Slaves;
        if (agents.IsEmpty && !grants.HasMembers) return [Privileges.Names];

        using var limit = new CancellationTokenSource(SurveyTimeout);
        List<ImmutableArray<string>> allowances = [];
        foreach (var chunk in agents.Chunk(CallsAtOnce))
        {
            allowances.AddRange(await Task.WhenAll(chunk.Select(agent => ReadAllowance(agent, grants, limit.Token))));
        }

        return [.. allowances.DistinctBy(allowed => string.Join(',', allowed))];
    }

    private async Task<ImmutableArray<string>> ReadAllowance(SlaveInfo agent, RoleGrants grants, CancellationToken cancel)
    {
        try
        {
            cancel.ThrowIfCancellationRequested();
            var view = await grains.Slave(agent.Id!.Value).Summarize().WaitAsync(cancel);
            return grants.AllowedOn(agent, view.Allowance);
        }
        catch (Exception e) when (e is OperationCanceledException or TimeoutException or OrleansException)
        {
            return grants.AllowedOn(agent, allowance: null);
        }
    }
}
