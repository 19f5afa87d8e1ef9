using Orleans.Configuration;

namespace MesosOrleans.Silo.Membership;

/// <summary>What a silo does about another whose port refuses connections.</summary>
internal enum DeathVerdict
{
    /// <summary>Nothing: one of the two is no active member, or this one has voted and another has to.</summary>
    Leave,

    /// <summary>It writes its vote into the membership table.</summary>
    Vote,

    /// <summary>With its vote there are enough.</summary>
    Declare,
}

/// <summary>It takes <see cref="ClusterMembershipOptions.NumVotesForDeathDeclaration"/> votes, or half of the members, rounded up: as after missed probes, but members whose sign of life is old count too.</summary>
internal static class DeathVote
{
    /// <param name="members">The rows of the membership table.</param>
    /// <param name="voter">Who was refused.</param>
    /// <param name="suspect">Whose port refused.</param>
    /// <param name="now">In UTC, as the table has its times.</param>
    /// <param name="options">How many votes, and for how long one counts.</param>
    public static DeathVerdict Judge(IEnumerable<MembershipEntry> members, SiloAddress voter, SiloAddress suspect, DateTime now, ClusterMembershipOptions options)
    {
        var active = members.Where(member => member.Status == SiloStatus.Active).ToDictionary(member => member.SiloAddress);
        if (!active.ContainsKey(voter) || !active.TryGetValue(suspect, out var row))
        {
            return DeathVerdict.Leave;
        }

        var voters = (row.SuspectTimes ?? []).Where(vote => now - vote.Item2 < options.DeathVoteExpirationTimeout).Select(vote => vote.Item1).ToHashSet();
        var isNew = voters.Add(voter);
        return voters.Count >= Math.Min(options.NumVotesForDeathDeclaration, (active.Count + 1) / 2) ? DeathVerdict.Declare
            : isNew ? DeathVerdict.Vote
            : DeathVerdict.Leave;
    }
}
