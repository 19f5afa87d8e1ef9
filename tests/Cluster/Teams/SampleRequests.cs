using MesosOrleans.Tests.Support;

namespace MesosOrleans.Tests.Cluster.Teams;

/// <summary>Makes a valid request for each row of the table of rights. The names say what the requests are aimed at.</summary>
internal sealed class SampleRequests(Dictionary<string, string> names)
{
    private const string Machines = "[{'hostname':'HOST'}]", Agent = "'agent_id':{'value':'AGENT'}";
    private const string Cpu = "{'name':'cpus','type':'SCALAR','scalar':{'value':1}", Quota = "{'role':'ROLE','guarantee':[" + Cpu + "}]}";
    private const string Own = ",'reservations':[{'type':'DYNAMIC','role':'ROLE','principal':'CALLER'}]";
    private const string NewVolume = "{'name':'disk','type':'SCALAR','scalar':{'value':1}" + Own
        + ",'disk':{'persistence':{'id':'v','principal':'CALLER'},'volume':{'container_path':'v','mode':'RW'}}}";

    private const string Schedule = "{'windows':[{'machine_ids':" + Machines + ",'unavailability':{'start':{'nanoseconds':1}}}]}";
    private const string Sandbox = "/slaves/AGENT/frameworks/FRAMEWORK/executors/TASK/runs/latest";
    private const string Session = "'container_id':{'value':'SESSION','parent':{'value':'CONTAINER'}}";

    public static string Pod(string id) =>
        $"{{'id':'{id}','role':'shop','user':'{TeamCluster.ShopUser}','scaling':{{'instances':0}},".Replace('\'', '"')
        + """ "containers":[{"name":"a","exec":{"command":{"shell":"echo classified"}},"resources":{"cpus":0.1,"mem":32}}]}""";

    public HttpRequestMessage For(RightsRow row, string origin, string? caller)
    {
        var route = row.IsPrefix ? row.Route.TrimEnd('*') : row.Route;
        var request = new HttpRequestMessage(new(row.Method), origin.TrimEnd('/') + Fill(route + QueryOf(row), caller));
        var part = Fill(BodyOf(row.Request), caller);
        var body = !row.IsCall ? part
            : $"{{\"type\":\"{row.Request}\"{(part == "" ? "" : $",\"{row.Request.ToLowerInvariant()}\":{part}")}}}";
        if (row.Request == "ATTACH_CONTAINER_INPUT")
        {
            request.Content = new StringContent($"{body.Length}\n{body}", null, "application/recordio");
            request.Headers.Add("Message-Content-Type", "application/json");
        }
        else if (row.Method != "GET")
        {
            var type = body is ['{' or '[', ..] ? "application/json" : "application/x-www-form-urlencoded";
            request.Content = new StringContent(body, null, type);
        }

        return request;
    }

    private static string QueryOf(RightsRow row) => row.Route switch
    {
        "/ui/download" => "?framework=FRAMEWORK&task=TASK&path=stdout",
        "/slave(1)/command" or "/master/kill" or "/master/task_state" => "?framework_id=FRAMEWORK&task_id=TASK",
        "/slave(1)/port_forward" => "?container_id=CONTAINER&task_id=TASK&local=0",
        "/master/exec_ticket" => "?slave=AGENT",
        "/v2/secrets/NAME" => "?role=shop",
        "/master/timeline" => "?framework_id=FRAMEWORK&task_id=TASK",
        "/master/drain_plan" => "?machine=AGENT",
        "/master/explain" => "?agent=AGENT",
        "/_blazor/*" => "initializers",
        "/_framework/*" => "blazor.web.js",
        "/_content/*" => "MudBlazor/MudBlazor.min.js",
        "/files/browse" or "/files/browse.json" => $"?path={Sandbox}",
        _ => row.Route.StartsWith("/files/", StringComparison.Ordinal) ? $"?offset=0&path={Sandbox}/stdout" : "",
    };

    private static string BodyOf(string request) => request switch
    {
        "GET_METRICS" or "PRUNE_IMAGES" => "{}",
        "SET_LOGGING_LEVEL" => "{'level':0,'duration':{'nanoseconds':1}}",
        "LIST_FILES" => $"{{'path':'{Sandbox}'}}",
        "READ_FILE" => $"{{'path':'{Sandbox}/stdout','offset':0}}",
        "POST /master/shutdown" or "POST /master/teardown" => "frameworkId=FRAMEWORK",
        "POST /v2/jobs/JOB/runs/lines" => "{'lines':[{'number':1,'text':'true'}]}",
        "TEARDOWN" => "{'framework_id':{'value':'FRAMEWORK'}}",
        "POST /registrar(1)/replicas" => "change=remove&replica=127.0.0.1:1/none",
        "PUT /master/weights" => "[{'role':'ROLE','weight':2}]",
        "UPDATE_WEIGHTS" => "{'weight_infos':[{'role':'ROLE','weight':2}]}",
        "POST /master/quota" => Quota,
        "SET_QUOTA" => $"{{'quota_request':{Quota}}}",
        "UPDATE_QUOTA" => "{'quota_configs':[{'role':'ROLE','limits':{'cpus':{'value':1}}}]}",
        "REMOVE_QUOTA" => "{'role':'ROLE'}",
        "POST /master/reserve" => $"slaveId=AGENT&resources=[{Cpu}{Own}}}]",
        "RESERVE_RESOURCES" => $"{{{Agent},'resources':[{Cpu}{Own}}}]}}",
        "POST /master/create-volumes" => $"slaveId=AGENT&volumes=[{NewVolume}]",
        "CREATE_VOLUMES" => $"{{{Agent},'volumes':[{NewVolume}]}}",
        "POST /master/unreserve" => "slaveId=AGENT&resources=[SPACE]",
        "UNRESERVE_RESOURCES" => $"{{{Agent},'resources':[SPACE]}}",
        "POST /master/destroy-volumes" => "slaveId=AGENT&volumes=[VOLUME]",
        "DESTROY_VOLUMES" => $"{{{Agent},'volumes':[VOLUME]}}",
        "GROW_VOLUME" => $"{{{Agent},'volume':VOLUME,'addition':SPACE}}",
        "SHRINK_VOLUME" => $"{{{Agent},'volume':VOLUME,'subtract':{{'value':1}}}}",
        "POST /master/maintenance/schedule" => Schedule,
        "UPDATE_MAINTENANCE_SCHEDULE" => $"{{'schedule':{Schedule}}}",
        "POST /master/machine/down" or "POST /master/machine/up" => Machines,
        "START_MAINTENANCE" or "STOP_MAINTENANCE" => $"{{'machines':{Machines}}}",
        "POST /master/machines/drain" or "POST /master/machines/undrain" => "{'machines':['HOST']}",
        "POST /master/machines/roll" => "{'action':'reboot','machines':['HOST']}",
        "POST /master/observe" => "monitor=disk&hosts=HOST&level=ERROR",
        "DRAIN_AGENT" or "DEACTIVATE_AGENT" or "REACTIVATE_AGENT" or "MARK_AGENT_GONE" => $"{{{Agent}}}",
        "POST /v2/apps" => TeamCluster.Work("shop", "'id':'APP-new','instances':0"),
        "POST /v2/services" => TeamCluster.Work("shop", "'id':'APP','instances':0"),
        "PUT /v2/apps/APP" or "PATCH /v2/apps/APP" => "{'instances':0}",
        "POST /v2/pods" => Pod("POD-new"),
        "PUT /v2/pods/POD" => Pod("POD"),
        "PATCH /v2/pods/POD" => "{'scaling':{'instances':0}}",
        "DELETE /v2/pods/POD::instances" => "[]",
        "POST /v2/tasks/delete" => "{'ids':['TASK']}",
        "POST /v2/groups" => $"{{'id':'GROUP-new','apps':[{TeamCluster.Work("shop", "'id':'a','instances':0")}]}}",
        "PUT /v2/groups/GROUP" => "{'apps':[]}",
        "POST /v2/jobs" => TeamCluster.Work("shop", "'id':'JOB-new'"),
        "PUT /v2/jobs" => TeamCluster.Work("shop", "'id':'JOB','cmd':'true','cron':'0 0 29 2 *'"),
        "PUT /v2/jobs/JOB" => TeamCluster.Work("shop", "'cmd':'true','cron':'0 0 29 2 *'"),
        "PUT /v2/grants" => "{'role':'idle','ports':['80'],'hosts':[],'sharedPorts':[]}",
        "PUT /v2/privileges" => "{'role':'idle','privileges':['device']}",
        "PUT /v2/secrets/NAME" => "{'value':'AQID'}",
        "KILL_CONTAINER" => "{'container_id':{'value':'VICTIM'}}",
        "LAUNCH_NESTED_CONTAINER_SESSION" => $"{{{Session},'command':{{'value':'true'}}}}",
        "LAUNCH_NESTED_CONTAINER" or "LAUNCH_CONTAINER" =>
            "{'container_id':{'value':'nested','parent':{'value':'CONTAINER'}},'command':{'value':'true'}}",
        "ATTACH_CONTAINER_INPUT" => $"{{'type':'{{ID}}',{Session}}}",
        _ => request.Contains("_CONTAINER", StringComparison.Ordinal) && request != "GET_CONTAINERS" ? $"{{{Session}}}" : "",
    };

    private string Fill(string text, string? caller) => names.Append(new("CALLER", caller ?? "")).Append(new("{ID}", "CONTAINER_ID"))
        .Aggregate(text.Replace('\'', '"'), (filled, name) => filled.Replace(name.Key, name.Value, StringComparison.Ordinal));
}
