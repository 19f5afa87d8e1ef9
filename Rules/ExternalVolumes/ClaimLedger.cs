using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalVolumes;

/// <summary>
/// Decides who may mount an external volume. A claim ends only when its agent gives it back or a person releases it.
/// No timeout ends one, because a silent machine may still write (invariant 11).
/// </summary>
/// <param name="claims">At least all claims on the volumes that are asked about.</param>
/// <param name="ended">The claims that have ended lately.</param>
/// <param name="isRestored">Whether the registry comes from a backup, and agents may still return with claims that it lacks.</param>
internal sealed class ClaimLedger(IEnumerable<CsiClaim> claims, EndedClaims ended, bool isRestored)
{
    private const int MaxGivenBack = 64, MaxReleased = 256;

    private static readonly ClaimAnswer Done = new(ClaimOutcome.Done);

    private readonly List<CsiClaim> _claims = [.. claims];

    public IReadOnlyList<CsiClaim> Claims => _claims;

    public EndedClaims Ended { get; private set; } = ended;

    /// <summary>The volumes whose records must be stored before anybody is answered.</summary>
    public HashSet<string> Changed { get; } = [];

    public static bool Excludes(CsiClaim one, CsiClaim other)
    {
        if (one.Volume != other.Volume) return false;
        if (CsiVolumes.IsSingleNode(one.Access) || CsiVolumes.IsSingleNode(other.Access)) return true;

        var bothShareWrites = one.Access == CsiAccess.MultiNodeMultiWriter && other.Access == CsiAccess.MultiNodeMultiWriter;
        return one.Writes && other.Writes && !bothShareWrites;
    }

    public ClaimAnswer Apply(ClaimChange change, CsiClaim claim)
    {
        if (change == ClaimChange.GiveBack) return GiveBack(claim);

        if (Ended.Released.Contains(claim.Id)) return new(ClaimOutcome.Ended, "a person has released its claim");
        if (Ended.GivenBack.Contains(claim.Id)) return new(ClaimOutcome.Ended, "its claim was given back");

        if (_claims.Find(one => one.Id == claim.Id) is { } known)
        {
            // An agent that has returned under a new ID may still be unable to unmount.
            if (known.AgentId != claim.AgentId) Store(claim with { Since = known.Since });
            return Done;
        }

        // A mount that exists is recorded whatever else is. The other claim may be one that only a backup still has.
        if (change == ClaimChange.Take && RefuseNew(claim) is { } refusal) return refusal;

        Store(claim);
        return Done;
    }

    /// <summary>Ends claims on a person's word.</summary>
    public List<CsiClaim> Release(Predicate<CsiClaim> isMeant)
    {
        var released = _claims.FindAll(isMeant);
        _claims.RemoveAll(isMeant);
        Changed.UnionWith(released.Select(claim => claim.Volume));
        Ended = Ended with { Released = [.. Ended.Released.Concat(released.Select(claim => claim.Id)).TakeLast(MaxReleased)] };
        return released;
    }

    private ClaimAnswer? RefuseNew(CsiClaim claim)
    {
        if (_claims.Find(other => Excludes(claim, other)) is { } rival)
        {
            // Another team's task names are hidden.
            var holder = rival.Role == claim.Role ? rival.Holder : "a task of another role";
            var advice = $"If that machine cannot write any more, run 'mesos volumes release {claim.Volume}'";
            return new(ClaimOutcome.Held, $"it is held by {holder} on {rival.Host}. {advice}");
        }

        return isRestored ? new(ClaimOutcome.Undecided, "the cluster was restored, and waits for its agents to report their claims") : null;
    }

    private ClaimAnswer GiveBack(CsiClaim claim)
    {
        var wasKnown = _claims.RemoveAll(one => one.Id == claim.Id) > 0;
        if (!wasKnown && Ended.GivenBack.Contains(claim.Id)) return Done;

        Ended = Ended with { GivenBack = [.. Ended.GivenBack.Append(claim.Id).TakeLast(MaxGivenBack)] };
        Changed.Add(claim.Volume);
        return Done;
    }

    private void Store(CsiClaim claim)
    {
        _claims.RemoveAll(one => one.Id == claim.Id);
        _claims.Add(claim);
        Changed.Add(claim.Volume);
    }
}
