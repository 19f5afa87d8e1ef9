using MesosOrleans.AgentHost.Http;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Http;

/// <summary>What the files endpoints take for a file of a sandbox.</summary>
public sealed class SandboxAddressTests
{
    private const string Run = "/slaves/S/frameworks/F/executors/E/runs/R";

    [Theory]
    [InlineData(Run + "/stdout")]
    [InlineData("/var/mesos" + Run + "/stdout")]
    [InlineData("/var/mesos" + Run + "/stdout/")]
    public void A_file_of_a_run_is_named_in_full_or_from_slaves_on(string path) => Assert.Equal(
        new SandboxAddress("/var/mesos/slaves/S/frameworks/F/executors/E/runs", "/var/mesos" + Run + "/stdout", "/var/mesos" + Run),
        SandboxAddress.Parse("/var/mesos", path));

    [Theory]
    [InlineData("ct:1500000000000:0:nightly:", "ct%3A1500000000000%3A0%3Anightly%3A")]
    [InlineData("ü 100%", "%C3%BC%20100%25")]
    [InlineData("a%3Ab", "a%3Ab")]
    [InlineData("%2E%2E", "%2E%2E")]
    public void An_ID_is_given_as_it_is_or_by_its_directory_name(string given, string name) => Assert.Equal(
        $"/w/slaves/S/frameworks/{name}/executors/{name}/runs/R/a:b",
        SandboxAddress.Parse("/w", $"/slaves/S/frameworks/{given}/executors/{given}/runs/R/a:b")?.File);

    [Fact]
    public void The_path_that_clients_ask_for_is_the_sandbox_for_any_ID()
    {
        string[] pieces = ["a", ".", ":", "%", "%3A", "%2F", "~", " ", "+", "ü", "😀", new('x', 120)];
        var (random, slave, framework) = (new Random(1), new SlaveId("S"), new FrameworkId("f:1"));
        for (var i = 0; i < 2000; i++)
        {
            var id = string.Concat(random.GetItems(pieces, random.Next(6)));
            var sandbox = SandboxPath.Of("/w", slave, framework, new ExecutorId(id), new ContainerId("R"));

            Assert.Equal(sandbox.Latest, SandboxAddress.Parse("/w", SandboxName.LatestRun(slave, framework, id))?.File);
            Assert.Equal(sandbox.Directory, SandboxAddress.Parse("/w", sandbox.Directory)?.File);
            Assert.Matches("^/w/tasks/[^/]{1,255}$", Path.GetFullPath(GroupPlace.Of(new TaskId(id)), "/w"));
        }
    }

    [Theory]
    [InlineData("/etc/passwd")]
    [InlineData("/var/mesos")]
    [InlineData("/var/mesos/meta/slaves/latest")]
    [InlineData("/var/mesos2" + Run + "/stdout")]
    [InlineData("slaves/S/frameworks/F/executors/E/runs/R/stdout")]
    [InlineData("/slaves/S/frameworks/F/executors/E/runs")]
    [InlineData("/slaves/S/frameworks/F/executors/E/runs/..")]
    [InlineData(Run + "/../../../E2/runs/R/stdout")]
    [InlineData(Run + "/./stdout")]
    [InlineData(Run + "//stdout")]
    [InlineData("/slaves/../frameworks/F/executors/E/runs/R/stdout")]
    [InlineData(Run + "/a\0b")]
    public void Anything_else_is_no_address(string path) => Assert.Null(SandboxAddress.Parse("/var/mesos", path));
}
