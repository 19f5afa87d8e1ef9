using MesosOrleans.Api;
using MesosOrleans.Authentication;
using MesosOrleans.Http;
using MesosOrleans.Silo.Http;
using MesosOrleans.Silo.Http.Api;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>Changes the CA in three steps: trust both, sign with the new one, drop the old one.</summary>
internal sealed class AuthorityRoutes(ApiRequest request, AccessStore store)
{
    private const int MaxNamed = 10;

    public async Task<IResult> Answer()
    {
        request.RefuseUnreadParameters();
        var view = await store.Refresh();
        return (request.Method, request.Parts) switch
        {
            ("GET", []) => ApiRequest.Json(Certificates.Parse(view.Trust.Authorities).Select((one, index) => new AuthorityAnswer(
                Certificates.Fingerprint(one), one.NotAfter, index == view.State.Signer ? "signs" : index == 0 ? "old" : "next"))
                .ToArray()),
            ("POST", ["rotate"]) => ApiRequest.Json(await Rotate(view)),
            _ => throw request.NoRoute(),
        };
    }

    /// <summary>The certificate only opens the gateway's port. The scheduler's credential identifies it.</summary>
    public async Task<IResult> IssueToClient()
    {
        if (request is not { Method: "POST", Parts: [] }) throw request.NoRoute();
        var key = CertificateAuthority.KeyOf((await request.Http.ReadBody<ClientCertificate>()).Pem)
            ?? throw new ApiException(400, "pem must be a certificate signing request");
        var pem = (await store.Refresh()).Signer.Issue(key, CertificateAuthority.ClientUnit, request.Principal!, [], request.Now);
        return ApiRequest.Json(new ClientCertificate(pem));
    }

    private async Task<MessageAnswer> Rotate(AccessView view)
    {
        var seen = view.State;
        if (seen.Authorities.Length > 1 && !request.Flag("force") && await Lagging(view) is [_, ..] late)
        {
            throw new ApiException(409, $"Not all machines have finished the last step: {string.Join(", ", late.Take(MaxNamed))}. "
                + "Agents ask once a minute. Try again, or give --force and let these machines join again");
        }

        var (next, text) = seen switch
        {
            { Authorities: [var old] } => (
                seen with { Authorities = [old, CertificateAuthority.Create(request.Service<SiloIdentity>().Key, request.Now)] },
                "Step 1 of 3: the cluster trusts a new CA too. Give the new ca.crt to all clients, and then repeat this command."),
            { Signer: 0 } => (
                seen with { Signer = 1, Tokens = [.. seen.Tokens.Select(token => token with { IsRevoked = true })] },
                "Step 2 of 3: the new CA signs, and all tokens are revoked. Renew client certificates, and then repeat this command."),
            _ => (
                seen with { Authorities = [seen.Authorities[1]], Signer = 0 },
                "Step 3 of 3: the old CA is dropped, and you are done. Take a backup, and a new copy of a silo's security folder."),
        };
        next = next with { AuthorityStep = seen.AuthorityStep + 1 };
        await store.Change(state =>
            state.Revision == seen.Revision ? next : throw new ApiException(409, "Another change came first; see 'mesos ca list'"));
        return await request.Publish(text);
    }

    private async Task<string[]> Lagging(AccessView view)
    {
        var newest = Certificates.Fingerprints(view.Trust.Authorities)[^1];
        var current = await request.Service<SiloSyncService>().Spread() ? request.Service<ISiloGateways>().Masters : [];
        return
        [
            .. view.State.Silos.Select(silo => silo.Address).Except(current),
            .. from node in (await store.Nodes([null])).Values
               where !view.IsRemoved(node.Id) && (!node.Trusts.Contains(newest) || node.Issuer != view.Signer.Certificate.Subject)
               select node.Names[0],
        ];
    }
}
