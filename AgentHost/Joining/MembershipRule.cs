namespace MesosOrleans.AgentHost.Joining;

/// <summary>What <c>--join</c> means to a machine that has joined before.</summary>
internal enum GivenToken
{
    None,

    /// <summary>The token of an earlier start, which may stay among the flags for ever.</summary>
    Former,

    /// <summary>A new token of the cluster that the machine trusts.</summary>
    Fresh,

    /// <summary>A new token for a CA that the machine does not know.</summary>
    OfOtherAuthority,
}

/// <summary>An agent's security folder. A file counts only if it can be read, and belongs to the key.</summary>
internal sealed record MembershipFacts(
    bool HasSettings, bool HasAuthority, bool HasKey, bool HasLogin, bool HasCertificate, bool WasRemoved, bool IsEphemeral,
    GivenToken Token);

internal enum MembershipStep
{
    /// <summary>The agent starts without a word to the silos, so it recovers its tasks while they are down.</summary>
    Resume,

    /// <summary>It gets a new certificate with its login.</summary>
    Renew,

    /// <summary>It joins with the token: as the same node if it has its key, and else as a new one.</summary>
    Join,
    Refuse,
}

/// <summary>Decides how an agent starts. A new address and a clone are noticed afterwards, from the certificate's names.</summary>
internal static class MembershipRule
{
    private const string OrJoin = "or give --join with a valid token";

    /// <summary>The problem completes a sentence about the folder, and is set only for a refusal.</summary>
    public static (MembershipStep Step, string? Problem) Decide(MembershipFacts facts)
    {
        if (!facts.HasSettings || facts.Token == GivenToken.OfOtherAuthority) return (MembershipStep.Join, null);

        // The token of a pool stays valid, and must not bring a retired machine back at its next boot, unless it was only away.
        if (facts.WasRemoved)
        {
            return facts is { Token: GivenToken.Fresh } or { Token: GivenToken.Former, IsEphemeral: true }
                ? (MembershipStep.Join, null)
                : (MembershipStep.Refuse, "has no certificate, because its node was removed or retired; give --join with a new token");
        }

        if (DamageOf(facts) is { } damage)
        {
            return facts.Token == GivenToken.None ? (MembershipStep.Refuse, damage) : (MembershipStep.Join, null);
        }

        return (facts.HasCertificate ? MembershipStep.Resume : MembershipStep.Renew, null);
    }

    private static string? DamageOf(MembershipFacts facts) => facts switch
    {
        { HasKey: false } => $"has no usable node.key; put back a copy of it, {OrJoin} to join as a new node",
        { HasLogin: false } => $"has no credential that belongs to node.key; put back a copy of it, {OrJoin}",
        { HasAuthority: false } => $"has no usable ca.crt; copy it from another machine of the cluster, {OrJoin}",
        _ => null,
    };
}
