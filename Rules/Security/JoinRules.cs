using MesosOrleans.Authentication;

namespace MesosOrleans.Security;

/// <summary>A machine's request to join, or an agent's request to renew its certificate.</summary>
/// <param name="Kind">Agent or silo.</param>
/// <param name="Node">The ID that follows from the machine's key.</param>
/// <param name="Names">The normalized names that it wants in its certificate.</param>
/// <param name="Source">The address that it calls from.</param>
/// <param name="Login">What it shows: a token, or its own login.</param>
/// <param name="NodeLogin">The login that the cluster key gives this node.</param>
internal sealed record JoinAttempt(string Kind, string Node, string[] Names, string Source, Credential Login, Credential NodeLogin)
{
    /// <summary>The login that the former cluster key gives this node, during a change of the key.</summary>
    public Credential? FormerLogin { get; init; }

    public bool IsRenewal => Kind == JoinToken.Agent && Login.Principal == NodeLogin.Principal;

    public bool ShowsFormerSecret => IsRenewal && FormerLogin is not null && Shows(FormerLogin);

    public bool Shows(Credential expected) => AccessRules.Matches(AccessRules.Hash(expected.Secret), Login.Secret);
}

/// <summary>The records about the names that an agent has or wants.</summary>
/// <param name="Holders">For each such name, the node that claimed it last.</param>
/// <param name="Nodes">At least the <see cref="JoinRules.RivalsOf">rivals</see>, by ID.</param>
/// <param name="Known">The agent's own last record, if it has one.</param>
internal sealed record NameRecords(
    IReadOnlyDictionary<string, string> Holders, IReadOnlyDictionary<string, StoredNode> Nodes, StoredNode? Known);

/// <summary>The agent holds all names of its attempt from now on, and gives up the released ones.</summary>
internal sealed record AgentAdmission(AccessState State, string[] ReleasedNames);

/// <summary>Decides who may join, and under which names.</summary>
internal static class JoinRules
{
    private static readonly AccessRefusal WrongSecret = new(RefusalCause.Forbidden, "the agent's secret is wrong. If it has missed a "
        + "change of the cluster key, delete its file security/credential, and give --join with a valid token");

    public static AccessRefusal? Authenticate(AccessState state, JoinAttempt attempt, DateTimeOffset now)
    {
        if (state.RemovedNodes.Contains(attempt.Node))
        {
            return new(RefusalCause.Removed, $"node {attempt.Node} was removed from the cluster; join again with a new token");
        }

        if (attempt.IsRenewal) return attempt.Shows(attempt.NodeLogin) || attempt.ShowsFormerSecret ? null : WrongSecret;

        var problem = AccessRules.ValidateToken(TokenOf(state, attempt), attempt.Login.Secret, attempt.Kind, attempt.Node, now);
        return problem is null ? null : new(RefusalCause.Forbidden, problem);
    }

    /// <summary>Whoever has the former key can make up a node and its secret, so only a node on record gets a new one for it.</summary>
    public static AccessRefusal? ValidateExchange(JoinAttempt attempt, StoredNode? known) =>
        attempt.ShowsFormerSecret && known is null ? WrongSecret : null;

    /// <summary>A silo gets the cluster key and certifies itself, so it only needs an address that others can reach.</summary>
    public static Decision<AccessState> AdmitSilo(AccessState state, JoinAttempt attempt, DateTimeOffset now)
    {
        if (Authenticate(state, attempt, now) is { } refusal) return refusal;
        if (AccessRules.ValidateClaim(attempt.Names[0], attempt.Source, new(), holder: null) is { } problem)
        {
            return new AccessRefusal(RefusalCause.Conflict, problem);
        }

        return UseToken(state, attempt);
    }

    /// <summary>The other nodes that hold one of the names. A removed node holds none.</summary>
    public static IEnumerable<string> RivalsOf(AccessState state, string node, IReadOnlyDictionary<string, string> holders) =>
        holders.Values.Except(state.RemovedNodes.Add(node));

    public static Decision<AgentAdmission> AdmitAgent(AccessState state, JoinAttempt attempt, NameRecords records, DateTimeOffset now)
    {
        if (Authenticate(state, attempt, now) is { } refusal) return refusal;
        foreach (var name in attempt.Names)
        {
            if (AccessRules.ValidateClaim(name, attempt.Source, state, RivalFor(name, state, attempt.Node, records)) is { } problem)
            {
                return new AccessRefusal(RefusalCause.Conflict, problem);
            }
        }

        var held = records.Holders.Where(entry => entry.Value == attempt.Node).Select(entry => entry.Key);
        return new AgentAdmission(UseToken(state, attempt), [.. held.Except(attempt.Names)]);
    }

    /// <summary>A node is ephemeral by the token that it joined with.</summary>
    public static TimeSpan? RetireAfter(AccessState state, JoinAttempt attempt, StoredNode? known) =>
        attempt.IsRenewal ? known?.RetireAfter : TokenOf(state, attempt)?.RetireAfter;

    private static StoredNode? RivalFor(string name, AccessState state, string node, NameRecords records)
    {
        // Agents that share a machine share its names, and each may renew them.
        if (records.Known?.Names.Contains(name) == true) return null;
        if (!records.Holders.TryGetValue(name, out var holder)) return null;
        return RivalsOf(state, node, records.Holders).Contains(holder) ? records.Nodes.GetValueOrDefault(holder) : null;
    }

    private static StoredToken? TokenOf(AccessState state, JoinAttempt attempt) =>
        state.Tokens.FirstOrDefault(token => token.Id == attempt.Login.Principal);

    private static AccessState UseToken(AccessState state, JoinAttempt attempt) =>
        attempt.IsRenewal ? state : AccessRules.Use(state, TokenOf(state, attempt)!, attempt.Node);
}
