using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Web;

namespace MesosOrleans.AgentHost.Http;

/// <summary><c>/slave(1)/state.json</c>, and as Mesos 1.x has it <c>/slave(1)/state</c>: what the agent is and what runs on it.</summary>
internal static class StateEndpoint
{
    public static void MapState(this IEndpointRouteBuilder app, AgentService agent, ExecutorService executors)
    {
        Map("/slave(1)/state.json", static document => document);
        Map("/slave(1)/state", document => StateView.Later(document, agent.Identity.Info.Resources));

        void Map(string path, Func<StateDocument, StateDocument> shown) =>
            app.Map(path, IResult (string? jsonp) => JsonResult.ProblemOf(jsonp)
                ?? JsonResult.Of(shown(executors.Read(machine => StateView.Of(machine, agent.Identity))), AgentJson.Readable.StateDocument, jsonp)).WithHelp(
                path, "The slave with its flags, and its frameworks, executors and tasks, as one JSON document.", "jsonp=NAME: the answer as the script NAME(document);");
    }
}
