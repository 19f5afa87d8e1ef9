using MesosOrleans.Api;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Services;

namespace MesosOrleans.Silo.Http.Marathon;

/// <summary>Applies <see cref="TeamNames"/> to the path and the definitions of a member's request.</summary>
internal sealed class NameScope(MarathonRequest request, string resource, string team)
{
    private static readonly string[] Named =
        ["apps", "pods", "groups", "services", "jobs", "queue", "access-logs", "volume-backups", "names"];

    private readonly string[] _written = request.Parts;
    private TeamNames? _names;

    /// <summary>A path of pods may have <c>::status</c> behind the ID.</summary>
    private string WrittenId => ServiceIds.Resolve(string.Join('/', _written).Split("::")[0]);

    private bool PathHasName => (resource, request.Method, _written) switch
    {
        ("apps", _, ["*", ..]) or ("groups", "GET", ["apps"] or ["versions", ..]) => false,
        ("volume-operations", "POST", _) => true,
        _ => Named.Contains(resource),
    };

    /// <summary>Returns null for a principal that is in no team.</summary>
    public static NameScope? Of(MarathonRequest request, string resource) =>
        request.Service<ServiceAccess>().GroupOf(request.Principal) is { } team ? new(request, resource, team) : null;

    /// <summary>Serves <c>/v2/names</c>, whose path has been qualified by now.</summary>
    public static Task<IResult> Answer(MarathonRequest request)
    {
        if (request.IsChange) throw request.NoRoute();

        var isTeam = request.Parts is [var name] && name == request.Service<ServiceAccess>().GroupOf(request.Principal);
        return Task.FromResult(ApiRequest.Json(new NameAnswer(ServiceIds.Join(request.Parts), isTeam)));
    }

    public async Task<string[]> QualifyPath() => PathHasName && await Qualify(WrittenId) != WrittenId ? [team, .. _written] : _written;

    public async Task<string> Qualify(string id) =>
        TeamNames.FirstPartOf(id) is var first && (first == "" || first == team) ? id : (await ReadNames()).Qualify(id);

    public async Task Qualify(System.Text.Json.Nodes.JsonNode? document)
    {
        var written = resource == "groups" ? GroupUpdate.IdOf(document, WrittenId) : WrittenId;
        (await ReadNames()).Qualify(document, resource != "groups" && written == ServiceIds.Root ? null : written);
    }

    private async Task<TeamNames> ReadNames() =>
        _names ??= new(team, await new SchedulerClient(request).Ask(grain => grain.ReadOuterNames(request.Principal, team)));
}
