using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Http;
using MesosOrleans.Web;

namespace MesosOrleans.AgentHost.Http;

/// <summary><c>/slave(1)/state.json</c>, and as Mesos 1.x has it <c>/slave(1)/state</c>: what the agent is and what runs on it.</summary>
internal static class StateEndpoint
{
    public static void MapState(this IEndpointRouteBuilder app, AgentService agent, ExecutorService executors)
    {
        const string Summary = "The slave with its flags, and its frameworks, executors and tasks, as one JSON document.";
        const string Jsonp = "jsonp=NAME: wraps the answer in NAME(...);";
        app.Map("/slave(1)/state.json", IResult (HttpContext http, string? jsonp) => JsonResult.ProblemOf(jsonp) ?? JsonResult.Of(
                executors.Read(machine => StateView.Of(machine, agent.Identity, AgentView.RightsOf(http))),
                AgentJson.Readable.StateDocument, jsonp))
            .WithAccess(HttpAccess.Read).WithHelp("/slave(1)/state.json", Summary, Jsonp);
        app.Map("/slave(1)/state", async (HttpContext http, string? jsonp) =>
        {
            if (JsonResult.ProblemOf(jsonp) is { } problem)
            {
                await problem.ExecuteAsync(http);
                return;
            }

            var rights = AgentView.RightsOf(http);
            var state = executors.Read(machine => new LaterAgentState(machine, AgentView.Filter(agent.Identity, rights), rights));
            using var body = JsonBody.Begin(http, jsonp);
            state.Write(body.Json, agent.Drain);
            await body.End();
        }).WithAccess(HttpAccess.Read).WithHelp("/slave(1)/state", Summary, Jsonp);
    }
}
