using System.Net;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Walls;

[Collection(SharedTeamsCluster.Name)]
public sealed class GrantTests(TeamsCluster cluster)
{
    private const string Owner = "'user':'daemon','role':'ada'";

    [Theory]
    [InlineData("/v2/services?dryRun=true", "{'id':'/a','cmd':'true',OWNER,DOCKER'privileged':true}}}", "--privileged")]
    [InlineData("/v2/apps", "{'id':'/a','cmd':'true',OWNER,DOCKER'parameters':[{'key':'link','value':'b:c'}]}}}", "--link")]
    [InlineData("/v2/apps", "{'id':'/a','cmd':'true',OWNER,DOCKER'parameters':[{'key':'p','value':'81:80'}]}}}", "host port 81")]
    [InlineData("/v2/jobs", "{'id':'j','cmd':'true',OWNER,DOCKER'parameters':[{'key':'pid','value':'host'}]}}}", "--pid")]
    [InlineData("/v2/services?dryRun=true", "{'id':'/g','jobs':[{'id':'j','cmd':'true',OWNER,DOCKER'privileged':true}}}]}", "--privileged")]
    public async Task What_the_launch_would_refuse_is_refused_when_it_is_submitted_or_planned(string path, string definition, string cause)
    {
        var body = definition.Replace("OWNER", Owner, StringComparison.Ordinal)
            .Replace("DOCKER", "'container':{'docker':{'image':'busybox',", StringComparison.Ordinal);

        var (status, text) = await cluster.Ask("ada", HttpMethod.Post, path, body);

        Assert.True(status == HttpStatusCode.Forbidden && text.Contains(cause, StringComparison.Ordinal), $"{status} {text}");
    }

    [Fact]
    public async Task An_operator_grants_a_privilege_to_one_role_until_it_is_revoked()
    {
        const string Definition = "{'id':'/traced','cmd':'true','instances':0," + Owner
            + ",'container':{'docker':{'image':'busybox','parameters':[{'key':'cap-add','value':'SYS_PTRACE'}]}}}";
        Assert.Contains("Only an operator", (await cluster.Mesos("ada", "privilege", "allow", "ada", "--privileges=cap-add")).Output);
        Assert.Contains("'cap-ad' is not", (await cluster.Mesos("ops", "privilege", "allow", "ada", "--privileges=cap-ad")).Output);

        Assert.Equal(0, (await cluster.Mesos("ops", "privilege", "allow", "ada", "--privileges=cap-add")).Code);
        try
        {
            Assert.Contains("cap-add,link.", (await cluster.Mesos("ops", "privilege", "allow", "ada", "--privileges=link,link")).Output);
            Assert.Contains("inherits cap-add,link from role ada", (await cluster.Mesos("ops", "privilege", "revoke", "ada/web")).Output);
            await cluster.Mesos("ops", "privilege", "allow", "ada", "--privileges=cap-add", "--replace");
            Assert.Matches("(?m)ada +cap-add$", (await cluster.Mesos("ops", "privilege", "list")).Output);
            var mesos = $"dotnet {TestProgram.PathOf("Cli")}";
            await TeamsCluster.Shell(
                $"cd {cluster.Folder}; {mesos} backup saved --work_dir=silo; {mesos} restore saved --work_dir=new | grep 'ada: cap-add'");
            Assert.Equal(HttpStatusCode.Created, (await cluster.Ask("ada", HttpMethod.Post, "/v2/apps", Definition)).Status);
            Assert.Equal(TaskState.Finished, (await RunWithCapability("granted", "ada")).State);
            Assert.Contains("mesos privilege allow bob --privileges=cap-add", (await RunWithCapability("other", "bob")).Message);
        }
        finally
        {
            Assert.Equal(0, (await cluster.Mesos("ops", "privilege", "revoke", "ada")).Code);
        }

        Assert.Contains("--cap-add", (await RunWithCapability("revoked", "ada")).Message);
        Assert.Equal(HttpStatusCode.OK, (await cluster.Ask("ada", HttpMethod.Put, "/v2/apps/traced?force=true", "{'instances':0}")).Status);
        Assert.Equal(HttpStatusCode.OK, (await cluster.Ask("ada", HttpMethod.Delete, "/v2/apps/traced?force=true")).Status);
    }

    [Fact]
    public async Task A_fixed_host_port_follows_the_grants_of_the_roles()
    {
        const string Plan = "/v2/services?dryRun=true";
        const string Fixed = "{'id':'/port','cmd':'true','requirePorts':true,'portDefinitions':[{'port':31777}],";
        const string Published =
            "{'id':'/port','cmd':'true','container':{'docker':{'image':'b','parameters':[{'key':'p','value':'31777:80'}]}},";
        const string OfBob = "'user':'nobody','role':'bob'}";
        Assert.Equal(HttpStatusCode.OK, (await cluster.Ask("bob", HttpMethod.Post, Plan, Fixed + OfBob)).Status);

        Assert.Equal(0, (await cluster.Mesos("ops", "publish", "allow", "ada", "--ports=31777")).Code);

        foreach (var definition in (string[])[Fixed, Published])
        {
            Assert.Equal(HttpStatusCode.OK, (await cluster.Ask("ada", HttpMethod.Post, Plan, definition + Owner + "}")).Status);
            Assert.Contains("host port 31777", (await cluster.Ask("bob", HttpMethod.Post, Plan, definition + OfBob)).Text);
        }
    }

    private Task<Protocol.TaskStatus> RunWithCapability(string id, string name)
    {
        var team = cluster[name];
        var image = cluster.ImageOf(Backend.Docker)!;
        var container = new CommandContainerInfo { Image = image, Options = ["--cap-add=SYS_PTRACE", "--net=none"] };
        var command = new CommandInfo { Value = "true", User = team.User, Container = container };
        var task = TestFramework.Command(id, "") with { Resources = TeamsCluster.ShareOf(team), Command = command };
        return TeamsCluster.Run(team, Backend.Docker, task);
    }
}
