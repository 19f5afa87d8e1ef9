using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;
using MesosOrleans.Cli.Local;
using MesosOrleans.Flags;
using Xunit;

namespace MesosOrleans.Tests.Unit.Flags;

/// <summary>
/// <c>docs/reference/flags.md</c> and <c>docs/from-mesos/flags.md</c> say what the programs know: their last sections are made of the
/// flags, and what the second calls the same is there with the same default.
/// </summary>
public sealed partial class FlagsPageTests
{
    private const string Generated = "This list is generated from the programs.\n\n";

    // The flags of Mesos 0.19.0, as its three logging flags and those of master and slave are counted: 4, 28 (without the logging ones) and 33.
    private const int LoggingFlags = 4, MasterFlags = 28, SlaveFlags = 33;

    private static readonly string OurPage = PathOfPage("reference"), MesosPage = PathOfPage("from-mesos");

    [Fact]
    public void The_list_of_all_flags_is_that_of_the_programs()
    {
        var list = Section("mesos silo", SiloFlags.Set) + "\n" + Section("mesos agent", AgentFlags.Set) + "\n"
            + Section("Further flags of mesos local", Own());
        AssertRestOfPage(OurPage, Generated, list);
    }

    [Fact]
    public void The_flags_of_later_mesos_are_classed_as_the_programs_treat_them() =>
        AssertRestOfPage(MesosPage, "## Flags of Mesos 1.11\n\n", MesosFlagsPage.Render());

    [Theory]
    [InlineData("Logging (all programs)", LoggingFlags), InlineData("mesos-master: `mesos silo`", MasterFlags), InlineData("mesos-slave: `mesos agent`", SlaveFlags)]
    public void A_flag_that_is_called_the_same_is_there_with_the_same_default(string section, int count)
    {
        var set = section.Contains("agent", StringComparison.Ordinal) ? AgentFlags.Set : SiloFlags.Set;
        var rows = Rows(section);

        Assert.Equal(count, rows.Count);
        foreach (var (name, old, here) in rows)
        {
            var isKnown = set.TryGet(name, out var flag);
            Assert.True(isKnown == here.StartsWith("the same", StringComparison.Ordinal), $"--{name} is{(isKnown ? "" : " not")} there, and the page says: {here}");
            if (isKnown && old.StartsWith('`') && flag!.DefaultText is { } usual)
                Assert.Equal((name, old.Trim('`')), (name, usual));
        }
    }

    private static void AssertRestOfPage(string page, string marker, string expected)
    {
        var text = File.ReadAllText(page);
        var at = text.IndexOf(marker, StringComparison.Ordinal) + marker.Length;
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
        {
            text = text[..at] + expected;
            File.WriteAllText(page, text);
        }

        Assert.Equal(expected, text[at..]);
    }

    private static List<(string Name, string Default, string Here)> Rows(string section)
    {
        var text = File.ReadAllText(MesosPage);
        var begin = text.IndexOf($"\n## {section}\n", StringComparison.Ordinal);
        var end = text.IndexOf("\n## ", begin + 1, StringComparison.Ordinal);
        return [.. Row().Matches(text[begin..end]).Select(row => (row.Groups[1].Value, row.Groups[2].Value, row.Groups[3].Value))];
    }

    private static string Section(string title, FlagSet set)
    {
        var text = new StringBuilder($"### {title}\n\n| Flag | Default | |\n| --- | --- | --- |\n");
        foreach (var flag in set.Flags.OrderBy(flag => flag.Name, StringComparer.Ordinal))
        {
            var usual = flag.IsRequired ? "required" : string.IsNullOrEmpty(flag.DefaultText) ? "" : $"`{flag.DefaultText}`";
            text.Append($"| `--{flag.Name}` | {usual} | {flag.Help.Replace("|", "\\|", StringComparison.Ordinal)} |\n");
        }

        return text.ToString();
    }

    private static FlagSet Own() => LocalFlags.Set.Without(
        [.. SiloFlags.Set.Flags.Concat(AgentFlags.Set.Flags).Select(flag => flag.Name).Except(["port", "work_dir", "help", "version"])]);

    private static string PathOfPage(string folder, [CallerFilePath] string test = "") =>
        Path.Combine(Path.GetDirectoryName(test)!, "../../../docs", folder, "flags.md");

    [GeneratedRegex(@"^\| `--(\w+)` \| (.*?) \| (.*) \|$", RegexOptions.Multiline)]
    private static partial Regex Row();
}
