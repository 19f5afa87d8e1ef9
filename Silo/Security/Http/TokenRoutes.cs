using MesosOrleans.Api;
using MesosOrleans.Authentication;
using MesosOrleans.Flags;
using MesosOrleans.Http;
using MesosOrleans.Security;
using MesosOrleans.Silo.Http.Api;

namespace MesosOrleans.Silo.Security.Http;

internal sealed class TokenRoutes(ApiRequest request, AccessStore store, FlagValues flags)
{
    private const double MaxTtlSeconds = 3650 * 86_400;

    public async Task<IResult> Answer()
    {
        request.RefuseUnreadParameters();
        return (request.Method, request.Parts) switch
        {
            ("GET", []) => ApiRequest.Json((await store.Refresh()).State.Tokens.Select(Describe).ToArray()),
            ("POST", []) => ApiRequest.Json(await Create(await request.Http.ReadBody<TokenRequest>())),
            ("DELETE", [var id]) => ApiRequest.Json(await Revoke(id)),
            _ => throw request.NoRoute(),
        };
    }

    private TokenAnswer Describe(StoredToken token) =>
        new(token.Id, token.Kind, token.Expires, token.MaxUses - token.UsedBy.Length, AccessRules.StateOf(token, request.Now),
            RetireAfterSeconds: token.RetireAfter?.TotalSeconds);

    private async Task<TokenAnswer> Create(TokenRequest wanted)
    {
        var problem = wanted switch
        {
            { Kind: not (JoinToken.Agent or JoinToken.Silo) } => "kind must be agent or silo",
            { TtlSeconds: <= 0 or > MaxTtlSeconds } or { Uses: < 1 } => "a token needs a lifetime of up to ten years, and at least one use",
            { RetireAfterSeconds: < AccessRules.MinRetireSeconds or > AccessRules.MaxRetireSeconds } =>
                "an ephemeral machine's absence must be from ten seconds to a year",
            { Kind: JoinToken.Silo, RetireAfterSeconds: not null } => "only agents can be ephemeral",
            { Kind: JoinToken.Silo } when flags.Get(SiloFlags.ClusterDatabase) is null =>
                "Several silos need PostgreSQL: give 'mesos init' --cluster_database, or move this cluster there by a backup and a restore",
            _ => null,
        };
        if (problem is not null) throw new ApiException(422, problem);
        var (token, secret) = AccessView.NewToken(wanted, request.Now);
        var view = await store.Change(state => AccessRules.Add(state, token, request.Now));
        await request.Publish($"Created the {token.Kind} token {token.Id}.");
        return Describe(token) with { Token = view.Format(token.Kind, secret) };
    }

    private async Task<MessageAnswer> Revoke(string id)
    {
        await store.Change(state =>
            state.Tokens.Any(token => token.Id == id) ? AccessRules.Revoke(state, id) : throw ApiException.NotFound("Token", id));
        return await request.Publish($"Revoked the token {id}. Machines that have joined with it stay.");
    }
}
