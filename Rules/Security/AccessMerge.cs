namespace MesosOrleans.Security;

/// <summary>
/// Merges two copies of the access records. A restored cluster can change before a silo with a newer copy has started, so each may have
/// changes that the other lacks. A removal or revocation in either one holds.
/// </summary>
internal static class AccessMerge
{
    /// <summary>Returns the newer copy itself if the other adds nothing, and else a state with a higher revision.</summary>
    public static AccessState Of(AccessState own, AccessState other) => other.Revision > own.Revision ? Into(other, own)
        : other.Revision == own.Revision && Into(other, own) is var merged && merged != other ? merged
        : Into(own, other);

    private static AccessState Into(AccessState newer, AccessState older)
    {
        string[] removed = [.. newer.RemovedUsers.Union(older.RemovedUsers)];
        var authority = older.AuthorityStep > newer.AuthorityStep ? older : newer;
        // The newer copy may have pruned an expired token.
        var tokens = newer.Tokens.Concat(older.Tokens.Where(token => token.Expires.ToUnixTimeMilliseconds() > newer.Revision));
        var removedSalts = removed.ToHashSet();
        var users = newer.Users.Concat(older.Users).Where(user => !removedSalts.Contains(user.Salt));
        var merged = newer with
        {
            Revision = newer.Revision + 1,
            Authorities = authority.Authorities,
            Signer = authority.Signer,
            AuthorityStep = authority.AuthorityStep,
            Keys = authority.Keys,
            SignOn = older.SignOn?.Revision > (newer.SignOn?.Revision ?? 0) ? older.SignOn : newer.SignOn,
            Users = [.. users.GroupBy(user => user.Name, (_, copies) => copies.MaxBy(user => user.Revision)!)],
            Tokens = [.. tokens.GroupBy(token => token.Id, (_, copies) => copies.Aggregate(Merge))],
            Teams = [.. newer.Teams.Concat(older.Teams).GroupBy(team => team.Name, (_, copies) => copies.MaxBy(team => team.Revision)!)],
            Identities = TeamRules.Merge(newer.Identities, older.Identities),
            RemovedUsers = [.. removed],
            RemovedNodes = [.. newer.RemovedNodes.Union(older.RemovedNodes)],
        };
        var isSame = merged.AuthorityStep == newer.AuthorityStep && merged.Users.SequenceEqual(newer.Users)
            && merged.Tokens.SequenceEqual(newer.Tokens) && ReferenceEquals(merged.SignOn, newer.SignOn)
            && merged.Teams.SequenceEqual(newer.Teams) && merged.Identities.Length == newer.Identities.Length
            && (removed.Length, merged.RemovedNodes.Length) == (newer.RemovedUsers.Length, newer.RemovedNodes.Length);
        return isSame ? newer : merged;
    }

    private static StoredToken Merge(StoredToken newer, StoredToken older) => newer with
    {
        IsRevoked = newer.IsRevoked || older.IsRevoked,
        UsedBy = older.UsedBy.Except(newer.UsedBy).Any() ? [.. newer.UsedBy.Union(older.UsedBy)] : newer.UsedBy,
    };
}
