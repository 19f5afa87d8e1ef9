using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;

namespace MesosOrleans.Tests.Cluster.Teams;

/// <summary>Definitions of the team <c>ads</c> in which one field at a time is huge. They fit no agent, so nothing is fetched.</summary>
internal static class HugeDefinitions
{
    private const string Task = """
        'role':'ads/r','disk':1e6,'gpus':0,'env':{'A':'a'},'labels':{'a':'a'},'constraints':[['node','LIKE','.?'],['node','MAX_PER',1]],
        'fetch':[{'uri':'/a','destPath':'a'}],'acceptedResourceRoles':['*'],'resourceLimits':{'mem':64},'taskKillGracePeriodSeconds':1
        """;

    private const string Plain = Task + """
        ,'instances':1,'dependencies':['/a'],'portDefinitions':[{'port':0,'labels':{'a':'a'}},{'name':'a','protocol':'tcp'}],
        'healthChecks':[{'path':'/a','intervalSeconds':1,'timeoutSeconds':1},{'protocol':'COMMAND','command':{'value':'a'}}],
        'readinessChecks':[{'name':'a','portName':'a','path':'/a','httpStatusCodesForReady':[200]}],'backoffSeconds':1,'backoffFactor':2,
        'rollout':{'canaries':1,'minHealthySeconds':1},'unreachableStrategy':{'inactiveAfterSeconds':1},'killSelection':'OLDEST_FIRST'
        """;

    private const string Container = """
        'disk':1e6,'cmd':'','args':['a'],'uris':['/a'],'networks':[{'name':'a'}],'container':{'portMappings':[{'containerPort':80}],
        'docker':{'image':'a','parameters':[{'key':'a','value':'a'}]},
        'volumes':[{'containerPath':'a','persistent':{'size':1}},{'containerPath':'/b','hostPath':'a'}]}
        """;

    private const string Job = Task + ",'cron':'0 0 29 2 *','timeZone':'UTC','retries':1,'historyLimit':1,'timeLimitSeconds':1";

    public static IEnumerable<(string Route, string Field, string Body)> All(Random random)
    {
        var group = $$"""{"dependencies":["/a"],"groups":[{"id":"g"}],"apps":[{{TeamCluster.Work("ads", "'id':'a','disk':1e6")}}]}""";
        (string Route, string Text)[] kinds =
        [
            ("apps/huge/p", TeamCluster.Work("ads", Plain)), ("apps/huge/c", TeamCluster.Work("ads", Container)),
            ("jobs/huge", TeamCluster.Work("ads", Job)), ("groups/huge/g", group),
        ];
        foreach (var (route, text) in kinds)
        {
            for (var index = 0; index < 2 * Below(JsonNode.Parse(text)!).Count(); index++)
            {
                var root = JsonNode.Parse(text)!;
                var node = Below(root).ElementAt(index / 2);
                var field = node.GetPath();

                // Each field is once as large as a request can be, and once of a size that may be accepted.
                node.ReplaceWith(Grow(node, index % 2 == 0 ? 900_000 : 1 << random.Next(7, 18)));
                yield return (route + index, field, root.ToJsonString());
            }
        }
    }

    private static IEnumerable<JsonNode> Below(JsonNode node) =>
        ((node as JsonObject)?.Select(field => field.Value) ?? node as JsonArray ?? []).SelectMany(child => Below(child!).Prepend(child!));

    private static JsonNode Grow(JsonNode node, int bytes) => node switch
    {
        JsonArray items =>
            new JsonArray([.. Enumerable.Range(0, bytes / (items[0]!.ToJsonString().Length + 1)).Select(_ => items[0]!.DeepClone())]),
        JsonObject => new JsonObject(Enumerable.Range(0, bytes / 14).Select(n => KeyValuePair.Create($"k{n}", (JsonNode?)"a"))),
        _ when node.GetValueKind() == JsonValueKind.Number =>
            Math.Min(int.MaxValue, Math.Max((double)node, 1) * bytes * (1 + (bytes >> 8))),
        _ => (string)node! + new string('a', bytes),
    };
}
