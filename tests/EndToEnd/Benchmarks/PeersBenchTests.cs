using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Benchmarks;

[Trait("Category", "Long")]
public sealed class PeersBenchTests : IDisposable
{
    private readonly TemporaryFolder _release = new(), _temporary = new();

    [Fact]
    public async Task Both_sides_are_measured_and_leave_nothing_behind()
    {
        var cgroups = NomadCgroups();
        await using var bench = Start($"exec dotnet '{TestProgram.PathOf("Cli")}' \"$@\"");

        Assert.True(await bench.Exit(TimeSpan.FromMinutes(5)) == 0, bench.Output);
        var figures = JsonNode.Parse(bench.Printed.Split('\n')[^1])!;
        string[] keys = ["job_s", "command_s", "list_s", "start_s", "idle_mb", "copies_s", "update_s", "replace_s", "agent_mb"];
        Assert.All(keys, key => Assert.True((double)figures[key]!["ratio"]! > 0));
        Assert.All(["ours", "nomad"], side => Assert.InRange((double)figures["idle_mb"]![side]![0]!, 30, 1000));
        Assert.Equal(cgroups, NomadCgroups());
        AssertNothingIsLeft();
    }

    [Fact]
    public async Task A_side_has_only_loopback_and_no_cgroups_and_its_failure_ends_the_bench()
    {
        await using var bench = Start("""
            setsid sleep 600 > /dev/null 2>&1 &
            echo "links=$(ip -brief link show up | cut -d' ' -f1 | xargs) cgroups=$(ls /sys/fs/cgroup | wc -l)"
            exit 3
            """);

        Assert.Equal(1, await bench.Exit());
        Assert.Contains("failed with code 3:\nlinks=lo cgroups=0", bench.Errors, StringComparison.Ordinal);
        Assert.Empty(bench.Printed);
        AssertNothingIsLeft();
    }

    [Fact]
    public async Task An_interrupted_bench_ends_its_cluster()
    {
        // The first process of the namespace shares the bench's standard error.
        await using var bench = Start("echo hanging > /proc/1/fd/2; exec sleep 600");
        await bench.Says("hanging");
        Assert.NotEmpty(Processes());

        bench.Signal("TERM");

        Assert.Equal(130, await bench.Exit());
        AssertNothingIsLeft();
    }

    [Fact]
    public async Task A_folder_that_is_no_release_is_refused()
    {
        await using var bench = TestProgram.Start("Bench", "peers", $"--release={_release.Path}");

        Assert.Equal(2, await bench.Exit());
        Assert.Contains($"{_release.Path}/bin/mesos does not exist; give --release", bench.Errors, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _release.Dispose();
        _temporary.Dispose();
    }

    private TestProgram Start(string mesos)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "namespaces need root");
        ShellScript.Write(Path.Combine(_release.Path, "bin"), "mesos", mesos);
        TestProgram.Variables.Value = new Dictionary<string, string> { ["TMPDIR"] = _temporary.Path };
        return TestProgram.Start("Bench", "peers", $"--release={_release.Path}", "--runs=1", "--count=3", "--copies=2", "--idle=0");
    }

    private void AssertNothingIsLeft()
    {
        Assert.Empty(Directory.GetFileSystemEntries(_temporary.Path));
        Assert.Empty(Processes());
    }

    private IEnumerable<string> Processes() => Directory.GetDirectories("/proc")
        .Where(process => new FileInfo($"{process}/cwd").LinkTarget?.StartsWith(_temporary.Path, StringComparison.Ordinal) == true);

    private static string[] NomadCgroups() => Directory.GetDirectories(
        "/sys/fs/cgroup", "nomad*", new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 1 });
}
