using System.Text.Json.Nodes;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Silo.Http.Api;

namespace MesosOrleans.Silo.Http.Marathon;

/// <summary>A request whose body and answer are in Marathon's forms.</summary>
internal sealed class MarathonRequest(HttpContext http) : ApiRequest(http)
{
    private NameScope? _scope;

    /// <summary>The path and the definitions of a member's request then have the full names.</summary>
    public static async Task<MarathonRequest> InScope(HttpContext http, string resource)
    {
        var request = new MarathonRequest(http);
        request._scope = NameScope.Of(request, resource);
        if (request._scope is { } scope) request.Parts = await scope.QualifyPath();
        return request;
    }

    /// <summary>Marathon's answer to a change.</summary>
    public static IResult Deployed(ServiceResult result, int status = StatusCodes.Status200OK) =>
        Json(DeploymentWriter.Receipt(result.Deployment!), status);

    public async Task<JsonNode?> Body() => MarathonJson.Parse(await Http.ReadBytes());

    /// <summary>The body of a request that defines apps, groups or a job.</summary>
    public async Task<JsonNode?> Definitions()
    {
        var document = MarathonJson.WithinLimits(await Body());
        if (_scope is not null) await _scope.Qualify(document);
        return document;
    }

    /// <summary>The ID that the caller means by an absolute one.</summary>
    public async Task<string> Qualify(string id) => _scope is null ? id : await _scope.Qualify(id);
}
