using System.Text;
using System.Text.Json.Nodes;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using Xunit;
using static MesosOrleans.Tests.Unit.Marathon.Apps;

namespace MesosOrleans.Tests.Unit.Marathon;

public sealed class MarathonAppTests
{
    private const string Resident = "'container':{'volumes':[{'containerPath':'data','persistent':{'size':10}}]}";
    private const string OldBridge = "'container':{'docker':{'image':'i','network':'BRIDGE','portMappings':[{'containerPort':80}]}}";

    private const string Everything = """
        'id':'/shop/web','args':['-v',''],'instances':3,'cpus':0.5,'mem':64,'disk':5,'gpus':1,'user':'www','role':'shop',
        'acceptedResourceRoles':['*','shop'],'resourceLimits':{'cpus':'unlimited','mem':100},'env':{'A':'é'},'labels':{'b':''},
        'fetch':[{'uri':'/a.zip','extract':false,'executable':true,'cache':true,'destPath':'b'}],'taskKillGracePeriodSeconds':7,
        'constraints':[['rack','GROUP_BY'],['hostname','MAX_PER','2'],['os','UNLIKE','w.*']],'dependencies':['/db'],'requirePorts':true,
        'networks':[{'mode':'container','name':'net'}],
        'container':{'type':'DOCKER','volumes':[{'containerPath':'/c','hostPath':'/h','mode':'RO'}],
          'docker':{'image':'i','privileged':true,'forcePullImage':true,'parameters':[{'key':'init','value':'true'}]},
          'portMappings':[{'containerPort':80,'hostPort':81,'servicePort':82,'protocol':'udp,tcp','name':'http','labels':{'k':'v'}},
            {'containerPort':90,'hostPort':null}]},
        'healthChecks':[{'protocol':'COMMAND','command':{'value':'true'}},{'protocol':'HTTPS','path':'/h','port':8,'ipProtocol':'IPv6',
          'gracePeriodSeconds':1,'intervalSeconds':2,'timeoutSeconds':3,'delaySeconds':4,'maxConsecutiveFailures':0,'ignoreHttp1xx':true}],
        'readinessChecks':[{'name':'r','protocol':'HTTPS','path':'/r','portName':'http','intervalSeconds':5,'timeoutSeconds':4,
          'httpStatusCodesForReady':[204],'preserveLastResponse':true}],
        'check':{'http':{'portIndex':1,'path':'/c','scheme':'HTTPS'},'intervalSeconds':1,'timeoutSeconds':2,'delaySeconds':3},
        'upgradeStrategy':{'minimumHealthCapacity':0.85,'maximumOverCapacity':0.15},'killSelection':'OLDEST_FIRST',
        'backoffSeconds':2,'backoffFactor':3,'maxLaunchDelaySeconds':4,
        'unreachableStrategy':{'inactiveAfterSeconds':5,'expungeAfterSeconds':6},
        'rollout':{'canaries':1,'autoPromote':true,'deadlineSeconds':9,'autoRevert':false,'minHealthySeconds':2}
        """;

    [Theory]
    [InlineData("'instances':2", false), InlineData("'cmd':'new','healthChecks':[{}]", false)]
    [InlineData("'healthChecks':[{'path':'/new'}]", true)]
    public void A_check_of_an_earlier_release_stays_on_loopback_until_it_is_changed(string update, bool isFromOutside)
    {
        var stored = App() with { HealthChecks = [new() { PortIndex = 0 }] };
        var edit = AppUpdate.Edit(stored, Read(AppUpdate.Merge(stored, Document(update))));
        Assert.Equal(isFromOutside, edit.Definition!.HealthChecks[0].IsFromOutside);
    }

    [Fact]
    public void Every_field_is_answered_as_it_was_given() =>
        AssertHas(Document(Everything), AppWriter.Write(Read(Document(Everything)), extras: true));

    [Fact]
    public void Marathons_routes_omit_our_fields() => AssertHas(Document("'rollout':null,'everyAgent':null"), AppWriter.Write(App()));

    [Theory]
    [InlineData("", "'id':'/web','instances':1,'cpus':1,'mem':128,'networks':[{'mode':'host'}],'portDefinitions':[{'name':'default'}]")]
    [InlineData("'healthChecks':[{}]", "'healthChecks':[{'protocol':'HTTP','portIndex':0}],'rollout':{'deadlineSeconds':900}")]
    [InlineData("'healthChecks':[{'protocol':'MESOS_HTTP','path':'@x'}]", "'healthChecks':[{'protocol':'MESOS_HTTP','path':'/@x'}]")]
    [InlineData("'rollout':{'deadlineSeconds':0},'everyAgent':true", "'rollout':{'deadlineSeconds':0,'autoRevert':true},'everyAgent':true")]
    [InlineData("'id':'//a/b/','dependencies':['c','../d']", "'id':'/a/b','dependencies':['/a/c','/d']")]
    [InlineData("'ports':[80,0],'uris':['/a']", "'portDefinitions':[{'port':80},{'port':0}],'fetch':[{'uri':'/a'}],'uris':null")]
    [InlineData("'ports':[]", "'portDefinitions':[]")]
    [InlineData("'cpus':'0.5','ports':['80']", "'cpus':0.5,'portDefinitions':[{'port':80}]")]
    [InlineData("'ports':[80,81]," + OldBridge, "'container':{'portMappings':[{'containerPort':80},{'containerPort':0,'hostPort':0}]}")]
    [InlineData("'container':{'portMappings':[{}]}", "'container':null,'portDefinitions':[{'name':'default'}]")]
    [InlineData("'container':{'docker':{'image':'i','network':'BRIDGE'}}", "'container':{'portMappings':[{'name':'default'}]}")]
    [InlineData("'portDefinitions':[{'port':53},{'port':53,'protocol':'udp'}]", "'portDefinitions':[{'port':53},{'port':53}]")]
    [InlineData("'healthChecks':[{'port':80,'portIndex':0}]", "'healthChecks':[{'port':80,'portIndex':null}]")]
    [InlineData("'check':{'exec':{'command':{'argv':['a','b']}}}", "'check':{'exec':{'command':{'argv':['a','b']}},'delaySeconds':15}")]
    [InlineData("'check':{'tcp':{'port':80}}", "'check':{'tcp':{'port':80}}")]
    [InlineData("'acceptedResourceRoles':['*','public']", "'role':'public'")]
    [InlineData("'secrets':{},'tty':false,'args':[],'user':null,'tasksRunning':3", "'cmd':'serve','tasksRunning':null")]
    [InlineData("'networks':[{'mode':'container/bridge'}],'container':{'portMappings':[{'containerPort':80}]}",
        "'networks':[{'mode':'container/bridge'}],'container':{'type':'MESOS','portMappings':[{'containerPort':80,'hostPort':0}]}")]
    [InlineData("'networks':[{'name':'a','labels':{'k':'v'}}],'container':{'portMappings':[{'containerPort':80}]}",
        "'networks':[{'mode':'container','name':'a','labels':{'k':'v'}}],'container':{'portMappings':[{'hostPort':null}]}")]
    [InlineData("'networks':[{'name':'a'},{'name':'b'}],'container':{'portMappings':[{'hostPort':0,'networkNames':['b']}]}",
        "'networks':[{'name':'a'},{'name':'b'}],'container':{'portMappings':[{'networkNames':['b']}]}")]
    [InlineData(OldBridge, "'networks':[{'mode':'container/bridge'}],'container':{'portMappings':[{'hostPort':0}]},'portDefinitions':null")]
    [InlineData("'container':{'docker':{'image':'i'}},'ipAddress':{'networkName':'n'}", "'networks':[{'mode':'container','name':'n'}]")]
    [InlineData("'container':{'type':'MESOS','docker':{'image':'i','forcePullImage':true}}", "'container':{'type':'MESOS'}")]
    [InlineData(Resident, Resident + ",'unreachableStrategy':'disabled','upgradeStrategy':{'minimumHealthCapacity':0.5}")]
    public void A_definition_is_normalized_and_its_answer_can_be_sent_back(string given, string expected)
    {
        var answer = AppWriter.Write(App(given), extras: true);
        AssertHas(Document(expected), answer);
        Assert.Equal(answer.ToJsonString(), AppWriter.Write(Read(answer), extras: true).ToJsonString());
    }

    [Theory]
    [InlineData("'id':null", "/id is required")]
    [InlineData("'id':'Web'", "/id is '/Web'")]
    [InlineData("'id':'../../a'", "/id is")]
    [InlineData("'id':'a/tasks'", "/id must not end")]
    [InlineData("'cmd':' '", "/cmd is required")]
    [InlineData("'cmd':'a\\u0000'", "/cmd must not contain NUL")]
    [InlineData("'args':['a']", "/args must not")]
    [InlineData("'cpus':0", "/cpus is 0")]
    [InlineData("'mem':1e999", "/mem is 1e999")]
    [InlineData("'instances':1.5", "/instances is 1.5")]
    [InlineData("'instances':2,'everyAgent':true", "/instances must be 1")]
    [InlineData("'health_check':[]", "/health_check is not a known field: did you mean 'healthChecks'?")]
    [InlineData("'env':{'A':1}", "/env/A must be a string")]
    [InlineData("'env':{'A':{'secret':'s'}}", "/env/A/secret names the alias 's'")]
    [InlineData("'secrets':{'s':{'source':''}}", "/secrets/s/source is required")]
    [InlineData("'secrets':{'s':{'source':'a'}},'container':{'volumes':[{'containerPath':'../k','secret':'s'}]}", "/container/volumes(0)")]
    [InlineData("'tty':true", "/tty is not supported")]
    [InlineData("'networks':[{'mode':'container/bridge'},{'name':'a'}]", "/networks may have several entries only")]
    [InlineData("'networks':[{'name':'a'},{'name':'a'}]", "/networks repeats a name")]
    [InlineData("'networks':[{}]", "/networks(0)/name is required")]
    [InlineData("'networks':[{'name':'a'},{'name':'b'}],'container':{'docker':{'image':'i'}}", "/networks(1) is not supported")]
    [InlineData("'networks':[{'name':'a'},{'name':'b'}],'container':{'portMappings':[{'hostPort':0}]}", "/container/portMappings(0)/net")]
    [InlineData("'role':'a','acceptedResourceRoles':['b']", "/acceptedResourceRoles")]
    [InlineData("'constraints':[['a','LIKE','(']]", "/constraints(0) LIKE needs a regular expression")]
    [InlineData("'constraints':[['a','MAX_PER']]", "/constraints(0) MAX_PER needs")]
    [InlineData("'constraints':[['a','UNIQUE'],['a','NEAR']]", "/constraints(1) has the operator 'NEAR'")]
    [InlineData("'ports':[80,80]", "/ports(1) repeats")]
    [InlineData("'cpus':'NaN'", "/cpus must be a number")]
    [InlineData("'check':{'tcp':{},'http':{}}", "/check needs exactly one")]
    [InlineData("'check':{'tcp':{'portIndex':1}}", "/check/tcp/portIndex is 1")]
    [InlineData("'healthChecks':[{'portIndex':1}]", "/healthChecks(0)/portIndex is 1")]
    [InlineData("'healthChecks':[{'protocol':'COMMAND'}]", "/healthChecks(0)/command/value is required")]
    [InlineData("'healthChecks':[{'protocol':'MESOS_TCP'},{'protocol':'MESOS_HTTP'}]", "/healthChecks may have only one")]
    [InlineData("'readinessChecks':[{}]", "/readinessChecks(0)/portName is 'http-api'")]
    [InlineData("'upgradeStrategy':{'maximumOverCapacity':1}," + Resident, "/upgradeStrategy/maximumOverCapacity must be 0")]
    [InlineData("'labels':{'MARATHON_SINGLE_INSTANCE_APP':'true'}", "/upgradeStrategy must be 0 and 0")]
    public void An_error_names_its_field(string given, string error) =>
        Assert.StartsWith(error, Assert.Single(Errors(() => App(given))), StringComparison.Ordinal);

    [Fact]
    public void All_errors_are_reported_together() => Assert.Equal(
        ["/cpus", "/fetch(0)/uri", "/fetch(0)/url"], Errors(() => App("'cpus':'x','fetch':[{'url':'a'}]")).Select(e => e.Split(' ')[0]));

    [Fact]
    public void A_wrong_type_or_unknown_field_is_refused_at_every_place()
    {
        for (var place = 0; place < Descendants(Document(Everything)).Count(); place++)
        {
            foreach (var wrong in new[] { "[[[]]]", "{'unknown':[1]}" })
            {
                var app = Document(Everything);
                Descendants(app).ElementAt(place).ReplaceWith(Parse(wrong));
                Assert.NotEmpty(Errors(() => Read(app)));
            }
        }

        static IEnumerable<JsonNode> Descendants(JsonNode node) => ((node as JsonObject)?.Select(f => f.Value) ?? node as JsonArray ?? [])
            .OfType<JsonNode>().SelectMany(child => Descendants(child).Prepend(child));
    }

    [Theory]
    [InlineData("'env':{'A':'1'},'mem':5", "'env':{'B':'2'},'mem':null", "'env':{'A':null,'B':'2'},'mem':5")]
    [InlineData("'rollout':{'canaries':2,'deadlineSeconds':9}", "'upgradeStrategy':{}", "'rollout':{'canaries':2,'deadlineSeconds':9}")]
    [InlineData("", "'args':['a']", "'cmd':null,'args':['a']")]
    [InlineData("", "'args':[]", "'cmd':'serve'")]
    [InlineData("'ports':[1],'uris':['/a']", "'ports':[2],'uris':[]", "'portDefinitions':[{'port':2}],'fetch':[]")]
    [InlineData("'ports':[10000]", OldBridge, "'networks':[{'mode':'container/bridge'}]")]
    public void A_partial_update_replaces_only_what_it_gives(string stored, string update, string expected) =>
        AssertHas(Document(expected), AppWriter.WriteSettings(Read(AppUpdate.Merge(App(stored), Document(update)))));

    [Theory]
    [InlineData("", 1600), InlineData("'rollout':{'deadlineSeconds':600}", 600)]
    public void Only_a_deadline_that_nobody_has_named_follows_the_checks(string stored, double expected)
    {
        var next = Read(AppUpdate.Merge(App(stored), Document("'healthChecks':[{'gracePeriodSeconds':1000}]")));

        Assert.Equal(expected, next.Update.DeadlineSeconds);
    }

    [Theory]
    [InlineData("", false), InlineData("'rollout':{'deadlineSeconds':600}", true)]
    public void An_answer_shows_the_deadline_in_force_and_comes_back_as_it_was_meant(string stored, bool isNamed)
    {
        var answer = AppWriter.Write(App(stored), extras: true);

        Assert.Equal(600, (double)answer["rollout"]!["deadlineSeconds"]!);
        Assert.Equal(isNamed, Read(answer).Live.NamesDefaultDeadline);
    }

    [Fact]
    public void Naming_the_default_deadline_replaces_no_copy() =>
        Assert.True(DefinitionComparer.HasSameConfig(App(), App("'rollout':{'deadlineSeconds':600}")));

    [Theory]
    [InlineData("'portDefinitions':[{'port':10000,'labels':{'MESOS_RANDOM_HOST_PORT':'10000'}}]", 0)]
    [InlineData("'portDefinitions':[{'port':10001,'labels':{'MESOS_RANDOM_HOST_PORT':'10000'}}]", 10001)]
    [InlineData("'portDefinitions':[{'port':10000}]", 10000)]
    public void A_random_port_becomes_fixed_unless_its_label_repeats_its_number(string update, int hostPort)
    {
        var app = App("'requirePorts':true,'ports':[0]");
        app = app with { Task = app.Task with { Ports = [app.Task.Ports[0] with { Port = 10000 }] } };

        var port = AppUpdate.Edit(app, Read(AppUpdate.Merge(app, Document(update)))).Definition!.Task.Ports[0];

        Assert.Equal((hostPort, 0), (port.HostPort, port.Labels.Length));
    }

    [Fact]
    public void Scaling_does_not_turn_an_assigned_service_port_into_a_host_port()
    {
        var app = App("'requirePorts':true,'ports':[0,80]");
        app = app with { Task = app.Task with { Ports = [app.Task.Ports[0] with { Port = 10000 }, app.Task.Ports[1]] } };
        var edit = AppUpdate.Edit(app, Read(AppUpdate.Merge(app, Document("'instances':2"))));
        Assert.Equal([0, 80], edit.Definition!.Task.Ports.Select(port => port.HostPort));
    }

    [Theory]
    [InlineData("")]
    [InlineData("{\"a\":1,\"a\":2}")]
    [InlineData("{\"a\":\"\\ud800\"}")]
    [InlineData("{\"\\ud800\":1}")]
    [InlineData("{\"a\":\"é\"}")]
    public void Malformed_or_ambiguous_JSON_is_a_bad_request(string body) =>
        Assert.Equal(400, Assert.Throws<MarathonException>(() => MarathonJson.Parse(Encoding.Latin1.GetBytes(body))).Status);

    [Fact]
    public void Files_as_editors_save_them_are_read() => Assert.All([Encoding.UTF8, Encoding.Unicode], encoding =>
        AssertHas(Document("'a':'é'"), MarathonJson.Parse(encoding.GetBytes("\uFEFF// note\r\n{\"a\":\"é\",}"))));

    [Theory]
    [InlineData("", true)]
    [InlineData("tier", true)]
    [InlineData("tier == web, zone in (x, a\\ b)", true)]
    [InlineData("tier!=db,zone notin (x)", true)]
    [InlineData("tier==web,zone==x", false)]
    [InlineData("tier!=web", false)]
    [InlineData("other!=x", false)]
    public void Selectors_match_labels(string selector, bool matches) =>
        Assert.Equal(matches, LabelSelector.Parse(selector)(App("'labels':{'tier':'web','zone':'a b'}").Task.Labels));
}
