namespace MesosOrleans.Security;

/// <summary>Asks for the next step of a change of the CA.</summary>
/// <param name="SeenRevision">The revision for which <paramref name="Lagging"/> was found.</param>
/// <param name="Lagging">The machines that have not finished the last step.</param>
/// <param name="Force">Goes on without those machines.</param>
internal sealed record RotationRequest(long SeenRevision, string[] Lagging, bool Force);

/// <summary>The state after a step, and what the operator must do next.</summary>
internal sealed record RotationStep(AccessState State, string Advice);

/// <summary>
/// Changes the CA in three steps: trust both, sign with the new one, and drop the old one. Each later step waits until all machines have
/// finished the one before, so that no machine meets a certificate that it does not trust.
/// </summary>
internal static class AuthorityRotation
{
    private const int MaxNamed = 10;

    /// <summary>Whether the next step depends on the machines.</summary>
    public static bool IsUnderWay(AccessState state) => state.Authorities.Length > 1;

    /// <summary>Names the silos that lack the state, and the agents that lack the newest CA or a certificate of the signer.</summary>
    public static string[] FindLagging(
        AccessState state, IEnumerable<string> confirmedSilos, IEnumerable<StoredNode> nodes, string newestFingerprint, string signerName)
    {
        var silos = state.Silos.Select(silo => silo.Address).Except(confirmedSilos);
        var agents = nodes.ExceptBy(state.RemovedNodes, node => node.Id)
            .Where(node => !node.Trusts.Contains(newestFingerprint) || node.Issuer != signerName);
        return [.. silos, .. agents.Select(node => node.Names[0])];
    }

    public static Decision<RotationStep> Advance(AccessState state, RotationRequest request, Func<StoredAuthority> createAuthority)
    {
        if (IsUnderWay(state) && !request.Force && request.Lagging.Length > 0)
        {
            var named = string.Join(", ", request.Lagging.Take(MaxNamed));
            return new AccessRefusal(RefusalCause.Conflict, $"Not all machines have finished the last step: {named}. "
                + "Agents ask once a minute. Try again, take out machines that are gone with 'mesos node retire', "
                + "or give --force and let these machines join again");
        }

        if (state.Revision != request.SeenRevision)
        {
            return new AccessRefusal(RefusalCause.Conflict, "Another change came first; see 'mesos ca list'");
        }

        var next = state with { AuthorityStep = state.AuthorityStep + 1 };
        if (!IsUnderWay(state))
        {
            return new RotationStep(
                next with { Authorities = state.Authorities.Add(createAuthority()) },
                "Step 1 of 3: the cluster trusts a new CA too. Give the new ca.crt to all clients, and then repeat this command.");
        }

        if (state.Signer == 0)
        {
            // A token pins the CA that signed when it was made.
            return new RotationStep(
                next with { Signer = 1, Tokens = [.. state.Tokens.Select(token => token with { IsRevoked = true })] },
                "Step 2 of 3: the new CA signs, and all tokens are revoked. Renew client certificates, and then repeat this command.");
        }

        return new RotationStep(
            next with { Authorities = [state.Authorities[1]], Signer = 0 },
            "Step 3 of 3: the old CA is dropped, and you are done. Take a backup, and a new copy of a silo's security folder.");
    }
}
