using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using MesosOrleans.Api;
using MesosOrleans.Authentication;
using MesosOrleans.Flags;
using MesosOrleans.Http;
using MesosOrleans.Registrar;
using MesosOrleans.Security;
using MesosOrleans.Silo.Http.Api;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>
/// Serves <c>/master/join</c>. An agent renews with its login and its key, and not with its certificate, so it can return after that has
/// expired.
/// </summary>
internal sealed partial class JoinEndpoint(
    SiloIdentity identity, AccessStore store, FlagValues flags, TimeProvider time, ILogger<JoinEndpoint> log)
{
    private const double MaxCheckSeconds = 60, ChecksPerLifetime = 10;

    private static readonly TimeSpan RefusalDelay = TimeSpan.FromMilliseconds(500);

    public async Task<IResult> Answer(HttpContext http)
    {
        var source = AccessRules.Normalize($"{http.Connection.RemoteIpAddress}")[0];
        try
        {
            var request = await http.ReadBody<JoinRequest>();
            request = request with { Names = AccessRules.Normalize(request.Names.OfType<string>()) };
            Refuse(400, request.Kind is JoinToken.Agent or JoinToken.Silo ? null : "kind must be agent or silo");
            var key = CertificateAuthority.KeyOf(request.SigningRequest) ?? throw new ApiException(400, "signingRequest is not valid");
            // A stranger costs no call to the registry.
            Authenticate(request, identity.View.State, Certificates.NodeId(key));
            Refuse(400, AccessRules.ValidateNames(request.Names));
            return ApiRequest.Json(await (request.Kind == JoinToken.Silo ? Silo(request, key, source) : Agent(request, key, source)));
        }
        catch (ApiException e)
        {
            LogRefused(log, source, Terminal.TerminalText.Escape(e.Message));
            await Task.Delay(RefusalDelay, time);
            return TypedResults.Text(e.Message, statusCode: e.Status);
        }
    }

    private static void Refuse(int status, string? reason)
    {
        if (reason is not null) throw new ApiException(status, reason);
    }

    /// <summary>Returns the token, or null for an agent that renews.</summary>
    private StoredToken? Authenticate(JoinRequest request, AccessState state, string node)
    {
        Refuse(410, state.RemovedNodes.Contains(node) ? $"node {node} was removed from the cluster; join again with a new token" : null);
        if (request.Kind == JoinToken.Agent && identity.View.LoginOfNode(node) is var own && request.Login.Principal == own.Principal)
        {
            Refuse(403, AccessRules.Matches(AccessRules.Hash(own.Secret), request.Login.Secret) ? null : "the agent's secret is wrong");
            return null;
        }

        var token = state.Tokens.FirstOrDefault(one => one.Id == request.Login.Principal);
        Refuse(403, AccessRules.ValidateToken(token, request.Login.Secret, request.Kind, node, time.GetUtcNow()));
        return token;
    }

    private async Task<JoinAnswer> Silo(JoinRequest request, PublicKey key, string source)
    {
        var id = Certificates.NodeId(key);
        Refuse(409, AccessRules.ValidateClaim(request.Names[0], source, new(), holder: null));
        var view = await store.Change(state => AccessRules.Use(state, Authenticate(request, state, id)!, id));
        LogJoined(log, request.Kind, id, source, request.Login.Principal);
        return new(
            view.Trust, ClusterKey: identity.Key.Format(), Access: JsonSerializer.Serialize(view.State),
            Settings: SiloSetup.Given(flags, SiloSetup.Shared));
    }

    private async Task<JoinAnswer> Agent(JoinRequest request, PublicKey key, string source)
    {
        var (id, view, now) = (Certificates.NodeId(key), identity.View, time.GetUtcNow());
        var token = request.Login.Principal == view.LoginOfNode(id).Principal ? null : request.Login.Principal;
        using var current = token is null ? CertificateAuthority.ParseOrNull(request.Certificate) : null;
        var isDue = view.Signer.IsDue(current, key, request.Names, now);
        var known = (await store.Nodes(id)).GetValueOrDefault(id);
        var node = new StoredNode(
            id, request.Names, source, token ?? known?.Token, isDue ? now + identity.Lifetime : current!.NotAfter,
            [.. Certificates.Fingerprints(view.Trust.Authorities).Intersect(request.Trusts ?? [])],
            current?.Issuer == view.Signer.Certificate.Subject ? current.Issuer : "");
        if (isDue || known?.Issuer != node.Issuer || !known.Trusts.SequenceEqual(node.Trusts)) view = await Record(request, node, known);
        if (token is not null) LogJoined(log, request.Kind, id, source, token);
        return new(
            view.Trust, isDue ? view.Signer.Issue(key, JoinToken.Agent, id, node.Names, now) : null,
            token is null ? null : view.LoginOfNode(id), Math.Min(MaxCheckSeconds, identity.Lifetime.TotalSeconds / ChecksPerLifetime));
    }

    private Task<AccessView> Record(JoinRequest request, StoredNode node, StoredNode? known) => store.Change(
        async (state, records) =>
        {
            var token = Authenticate(request, state, node.Id);
            var index = records.GetAll(RecordKinds.NodeName);
            var holders = await store.Nodes(index.Values.Where(other => other != node.Id && !state.RemovedNodes.Contains(other)));
            foreach (var name in node.Names)
            {
                var holder = known?.Names.Contains(name) == true ? null : holders.GetValueOrDefault(index.GetValueOrDefault(name, ""));
                Refuse(409, AccessRules.ValidateClaim(name, node.Source, state, holder));
                records.Put(RecordKinds.NodeName, name, node.Id);
            }

            foreach (var name in index.Keys.Except(node.Names).Where(name => index[name] == node.Id))
                records.Delete(RecordKinds.NodeName, name);
            records.Put(RecordKinds.Node, node.Id, node);
            return token is null ? state : AccessRules.Use(state, token, node.Id);
        },
        [(RecordKinds.Node.Name, node.Id), .. node.Names.Union(known?.Names ?? []).Select(name => (RecordKinds.NodeName.Name, name))]);

    [LoggerMessage(7323, LogLevel.Information, "The {Kind} {Node} joined from {Source} with token {Token}")]
    private static partial void LogJoined(ILogger log, string kind, string node, string source, string token);

    [LoggerMessage(7324, LogLevel.Warning, "Refused a join or renewal from {Source}: {Reason}")]
    private static partial void LogRefused(ILogger log, string source, string reason);
}
