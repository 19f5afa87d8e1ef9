using System.Text;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Containers.Running;

/// <summary>The program without any container.</summary>
public sealed class ProgramTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("launch", "0100", "a frame's header has 4 bytes and only 2 came")]
    [InlineData("wait", "64000000616263", "a frame of 100 bytes of which only 3 came")]
    [InlineData("usage", "FFFFFFFF", "a frame that claims to hold 4294967295 bytes")]
    [InlineData("destroy", "03000000FFFFFF", "standard input")]
    [InlineData("update", "", "standard input")]
    public async Task A_call_with_a_damaged_frame_says_what_is_wrong_with_it_and_fails(string call, string bytes, string complaint)
    {
        var result = await Program("--backend=oci").Call(call, Convert.FromHexString(bytes));

        Assert.Equal((1, 0), (result.Code, result.Output.Length));
        Assert.StartsWith("mesos-external-containerizer: standard input: expected a length-prefixed message, got ",
            result.Errors, StringComparison.Ordinal);
        Assert.Contains(complaint, result.Errors, StringComparison.Ordinal);
        Assert.Single(result.Errors.TrimEnd().Split('\n'));
    }

    [Fact]
    public async Task Check_tells_what_does_not_work_and_what_to_do_about_it()
    {
        var check = await Program("--backend=docker", $"--docker_socket={_folder.Path}/none", "--runtime=/no/such/runtime").Ask("check");

        var lines = Encoding.UTF8.GetString(check.Output).Split('\n');
        Assert.Equal(1, check.Code);
        Assert.Contains($"no  docker: {_folder.Path}/none does not exist: start Docker, or give --docker_socket", lines);
        Assert.Contains("no  oci: no /no/such/runtime: install runc, or give --runtime", lines);
        Assert.Contains("no  backend: docker, configured, which does not work here", lines);
    }

    [Fact]
    public async Task Check_tells_whether_crun_refuses_this_machine()
    {
        var program = _folder.File("crun", "#!/bin/sh\necho crun version 1\n");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        var check = await Program("--backend=oci", "--runtime=" + program).Ask("check");

        var isRefused = Encoding.UTF8.GetString(check.Output).Contains("no  oci cgroups: crun refuses machines that mix both versions", StringComparison.Ordinal);
        Assert.Equal(ExternalContainerizer.Oci.CgroupStore.IsMixed, isRefused);
        Assert.Equal(isRefused ? 1 : 0, check.Code);
    }

    [Fact]
    public async Task Its_help_names_each_call_and_each_flag_and_its_version_is_one_line()
    {
        var help = Encoding.UTF8.GetString((await Program().Ask("--help")).Output);
        var version = await Program().Ask("--version");

        Assert.All(["launch", "wait", "update", "usage", "destroy", "containers", "recover", "check"], word => Assert.Contains(word, help, StringComparison.Ordinal));
        Assert.All(ExternalContainerizer.Settings.Flags, flag => Assert.Contains($"--{flag.Name}=", help, StringComparison.Ordinal));
        Assert.Matches(@"^mesos-external-containerizer \d+\.\d+\.\d+\n$", Encoding.UTF8.GetString(version.Output));
        Assert.Equal(0, version.Code);
    }

    [Fact]
    public async Task A_word_that_is_no_command_is_answered_with_those_that_are()
    {
        var result = await Program().Ask("lunch");

        Assert.Equal(2, result.Code);
        Assert.Contains("expected one of launch, wait, update, usage, destroy, containers, recover, check, --help, --version, got 'lunch'", result.Errors, StringComparison.Ordinal);
    }

    private ContainerizerProgram Program(params string[] flags) => new(_folder.Path, flags);
}
