using System.Text.Json.Serialization;
using MesosOrleans.Allocation;
using MesosOrleans.Frameworks;
using MesosOrleans.Http;
using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Silo.Services;
using MesosOrleans.Values;
using MesosOrleans.Waiting;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Waiting;

/// <summary><c>/master/explain</c>.</summary>
internal static class ExplainEndpoint
{
    private const string Usage = "Give one of service=ID, job=NAME, agent=ID or resources=RESOURCES. "
        + "With resources: role=ROLE, framework=ID (whose offers count as free), volume=ID, checkpoint=true, "
        + "capabilities=GPU_RESOURCES,REGION_AWARE.";

    private static readonly string[] DemandParameters = ["resources", "role", "framework", "volume", "checkpoint", "capabilities"];
    private static readonly ExplainJson Json = new(new(ExplainJson.Default.Options) { Encoder = JsonAnswer.Options().Encoder });

    public static void MapExplain(this WebApplication app) =>
        app.Map("/master/explain", Answer).WithAccess(HttpAccess.Read)
            .WithHelp("/master/explain", "Says why work waits, or why an agent takes none.", Usage);

    private static async Task<IResult> Answer(HttpContext http, WaitExplainer explainer, ServiceAccess access, MasterSettings settings)
    {
        var (query, viewer, cancel) = (http.Request.Query, ActionAuthorization.ViewOf(http), http.RequestAborted);
        if (query.ToList() is [("service" or "job" or "agent", [{ } name]) and var (kind, _)])
        {
            var found = await (kind switch
            {
                "service" => explainer.OfService(name, Shows, viewer, cancel),
                "job" => explainer.OfJob(name, Shows, viewer, cancel),
                _ => explainer.OfAgent(new SlaveId(name), viewer, cancel),
            });
            return found is null ? Refuse($"There is no {kind} '{name}'.", StatusCodes.Status404NotFound) : Send(found);
        }

        Demand demand;
        try
        {
            demand = ReadDemand(query, settings);
        }
        catch (Exception e) when (e is FormatException or OverflowException)
        {
            return Refuse($"{e.Message}\n{Usage}", StatusCodes.Status400BadRequest);
        }

        return demand.Role == Resource.AnyRole || viewer.ShowsRole(demand.Role)
            ? Send(await explainer.Of(demand, viewer, cancel))
            : Refuse($"--acls restricts view_roles for role '{demand.Role}'.", StatusCodes.Status403Forbidden);

        bool Shows(TaskTemplate task) => access.Shows(http.Principal(), task);
    }

    private static ResourceDemand ReadDemand(IQueryCollection query, MasterSettings settings)
    {
        foreach (var (name, values) in query)
        {
            if (!DemandParameters.Contains(name)) throw new FormatException($"The parameter '{name}' is not expected here.");
            if (values.Count > 1 && name != "volume") throw new FormatException($"The parameter '{name}' is given twice.");
        }

        var role = (string?)query["role"] ?? Resource.AnyRole;
        var amounts = Resources.Parse((string?)query["resources"] ?? throw new FormatException("The subject is missing."));
        if (amounts != amounts.Allocatable.Unreserved) throw new FormatException("'resources' takes positive amounts without roles.");
        return new ResourceDemand(amounts)
        {
            Role = FrameworkValidation.JudgeRole(role, settings) is { } problem ? throw new FormatException(problem) : role,
            Framework = (string?)query["framework"] is { } id ? new FrameworkId(id) : null,
            Volumes = [.. query["volume"].OfType<string>()],
            Capabilities = ((string?)query["capabilities"] ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries).Aggregate(
                amounts.Milli(WholeGpus.Name) > 0 ? AgentRestrictions.Gpus : AgentRestrictions.None, (all, name) => all | name switch
                {
                    "GPU_RESOURCES" => AgentRestrictions.Gpus,
                    "REGION_AWARE" => AgentRestrictions.Remote,
                    _ => throw new FormatException("'capabilities' takes GPU_RESOURCES and REGION_AWARE."),
                }),
            Checkpoint = bool.TryParse((string?)query["checkpoint"] ?? "false", out var checkpoint)
                ? checkpoint
                : throw new FormatException("'checkpoint' must be true or false."),
        };
    }

    private static IResult Send(WaitExplanation explanation) => JsonResult.Of(explanation, Json.WaitExplanation, jsonp: null);

    private static IResult Refuse(string message, int status) => Results.Text(message + "\n", statusCode: status);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(WaitExplanation))]
internal sealed partial class ExplainJson : JsonSerializerContext;
