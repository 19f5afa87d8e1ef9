using System.Text;
using MesosOrleans.Launcher;
using MesosOrleans.Linux;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.SystemCalls;

public sealed class ProcessStatTests
{
    private const string Numbers = "1 2 3 4 -1 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 18446744073709551615 23\n";

    [Theory]
    [InlineData("gunicorn: maste")]
    [InlineData("a b) R")]
    [InlineData(") Z 7 7 7 (")]
    [InlineData("two\nlines")]
    [InlineData("\u00ff\u00fe")]
    [InlineData("")]
    public void The_name_of_a_process_may_hold_any_bytes(string name) => Assert.Equal(
        new ProcessStat(12, 1, 3, 11, 12, 13, 14, 19, 21), ProcessStat.Parse(12, Encoding.Latin1.GetBytes($"12 ({name}) S {Numbers}")));

    [Theory, InlineData(""), InlineData("12 (sh"), InlineData("12 (sh)"), InlineData("12 (sh) S 1 2 3")]
    public void An_incomplete_text_is_no_process(string text) => Assert.Null(ProcessStat.Parse(12, Encoding.ASCII.GetBytes(text)));

    [Fact]
    public async Task A_child_with_a_misleading_name_is_read_while_it_runs_and_as_a_zombie_and_then_is_gone()
    {
        using var folder = new TemporaryFolder();
        var program = Path.Combine(folder.Path, "a) Z 1 (b");
        File.CreateSymbolicLink(program, "/bin/sleep");
        Assert.Equal(0, ProcessSpawner.Start(program, ["sleep", "1000"], [], default, out var pid));

        var running = ProcessStatStore.Read(pid);
        _ = Native.kill(pid, Native.SigKill);
        await Eventually.Holds("the child is a zombie", () => ProcessStatStore.Read(pid) is { IsZombie: true });
        Assert.Equal(Native.SigKill, ProcessSpawner.WaitFor(pid));

        Assert.NotNull(running);
        Assert.False(running.IsZombie);
        Assert.Equal(Environment.ProcessId, running.Parent);
        Assert.Equal(pid, running.Session);
        Assert.Null(ProcessStatStore.Read(pid));
    }
}
