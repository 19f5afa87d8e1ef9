using MesosOrleans.Api;
using MesosOrleans.Authentication;
using MesosOrleans.Http;
using MesosOrleans.Security;
using MesosOrleans.Silo.Http;
using MesosOrleans.Silo.Http.Api;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>Serves <c>/v2/ca</c> and <c>/v2/certificates</c>.</summary>
internal sealed class AuthorityRoutes(ApiRequest request, AccessStore store, SiloSyncService sync, ISiloGateways gateways)
{
    public async Task<IResult> Answer()
    {
        request.RefuseUnreadParameters();
        var view = await store.Refresh();
        return (request.Method, request.Parts) switch
        {
            ("GET", []) => ApiRequest.Json(Certificates.Parse(view.Trust.Authorities).Select((one, index) => new AuthorityAnswer(
                Certificates.Fingerprint(one), one.NotAfter, RoleOf(index, view.State.Signer))).ToArray()),
            ("POST", ["rotate"]) => ApiRequest.Json(await Rotate(view)),
            _ => throw request.NoRoute(),
        };
    }

    private static string RoleOf(int index, int signer)
    {
        if (index == signer)
        {
            return "signs";
        }

        return index == 0 ? "old" : "next";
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
        var force = request.Flag("force");
        var lagging = AuthorityRotation.IsUnderWay(view.State) && !force ? await FindLagging(view) : [];
        var rotation = new RotationRequest(view.State.Revision, lagging, force);
        var advice = "";
        await store.Change(state =>
        {
            var step = AuthorityRotation.Advance(state, rotation, () => CertificateAuthority.Create(view.Key, request.Now)).OrThrow();
            advice = step.Advice;
            return step.State;
        });
        return await request.Publish(advice);
    }

    private async Task<string[]> FindLagging(AccessView view)
    {
        var newest = Certificates.Fingerprints(view.Trust.Authorities)[^1];
        var confirmed = await sync.Spread() ? gateways.Masters : [];
        var nodes = await store.Nodes([null]);
        return AuthorityRotation.FindLagging(view.State, confirmed, nodes.Values, newest, view.Signer.Certificate.Subject);
    }
}
