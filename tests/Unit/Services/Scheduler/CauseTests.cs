using System.Text;
using MesosOrleans.Cli.Security;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

/// <summary>The causes and warnings that people are shown.</summary>
public sealed class CauseTests
{
    [Theory]
    [InlineData("\tat com.shop.Main.run(Main.java:7)"), InlineData("   at Shop.Main() in /src/Main.cs:line 7")]
    [InlineData("  File \"/app/main.py\", line 7, in run"), InlineData("\tfrom /app/main.rb:7:in 'run'"), InlineData("closing pool")]
    public void The_reason_is_shown_although_many_lines_follow_it(string later)
    {
        var output = "starting\nConfigError: no queue\n" + string.Concat(Enumerable.Repeat(later + "\r\n", 40));

        Assert.Contains("ConfigError: no queue", OutputExcerpt.Of(output)!);
    }

    [Theory, InlineData("source: not found", "needs bash"), InlineData("./backup.sh: not found", "#! line")]
    [InlineData("python3: not found", "Nothing expands", "/opt/bin:$PATH")]
    public void A_command_that_the_shell_does_not_find_gets_the_likely_reason(string error, string reason, string path = "/bin")
    {
        var hint = CommonMistakes.OfExit($"Command exited with status 127: /bin/sh: 1: {error}", new() { Env = [new("PATH", path)] });

        Assert.Contains(reason, hint, StringComparison.Ordinal);
    }

    [Fact]
    public void A_long_line_keeps_its_end_and_its_characters_whole()
    {
        var line = Assert.Single(OutputExcerpt.Of($"x{string.Concat(Enumerable.Repeat("😀", 900))}: no such file")!);

        Assert.EndsWith(": no such file", line, StringComparison.Ordinal);
        Assert.InRange(line.Length, 1, 501);
        Assert.Equal(line, Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(line)));
    }

    [Theory]
    [InlineData("bye", null, true), InlineData("FATAL: no queue", "deprecated option", true), InlineData("GET /", "Error: no queue", false)]
    public void Standard_output_is_shown_if_it_says_more(string stdout, string? stderr, bool isShown) =>
        Assert.Equal(isShown, OutputExcerpt.AddsTo([stdout], stderr is null ? null : [stderr]));

    [Theory]
    [InlineData(null, 600, 46, true), InlineData(null, 600, 2, false), InlineData(null, 30, 15, false)]
    [InlineData(500, 600, 9, false), InlineData(100, 600, 1, true), InlineData(100, 600, 0, false)]
    public void A_run_that_skips_times_is_a_problem_if_it_is_unusually_long(int? usual, int seconds, int skips, bool isProblem)
    {
        var start = DateTimeOffset.UnixEpoch;
        List<JobRun> history = [];
        if (skips > 0) history.Add(new() { Id = 3, State = JobRunState.Skipped, Repeats = skips - 1 });
        if (usual is { } took) history.Add(new() { State = JobRunState.Succeeded, LaunchedAt = start.AddSeconds(-took), EndedAt = start });

        var job = new Job
        {
            Definition = new() { Id = "backup", Task = new() { Cmd = "true" }, Overlap = OverlapPolicy.Forbid },
            Active = [new() { Id = 2, State = JobRunState.Running, LaunchedAt = start }],
            History = [.. history],
        };
        var problems = ProblemRules.Of(new(start.AddSeconds(seconds)) { Jobs = [job] });

        Assert.Equal(isProblem ? [$"job backup has skipped {skips} of its times"] : [], problems.Select(one => one.Summary));
    }

    [Theory]
    [InlineData("/shop/db", null), InlineData("/shop", null)]
    [InlineData("/shop/databse", "no such service"), InlineData("/shop/migrate", null)]
    public void A_dependency_that_orders_nothing_gets_a_warning(string target, string? expected)
    {
        var warnings = DependencyWarnings.Of([("/web", target)], ["/web", "/shop/db"], (_, job) => job == "/shop/migrate");

        if (expected is null) Assert.Empty(warnings);
        else Assert.Contains(expected, Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("word", 0), InlineData("two\nlines\n", 0), InlineData("word\r\n", 1), InlineData("word\n\n", 1)]
    [InlineData("\uFEFFword", 1), InlineData("\uFEFFword\r", 2)]
    public void What_an_editor_adds_to_a_password_gets_a_warning(string value, int warnings) =>
        Assert.Equal(warnings, SecretWarnings.Of(Encoding.UTF8.GetBytes(value)).Count());
}
