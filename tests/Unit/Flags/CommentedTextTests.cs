using MesosOrleans.Cli.Tasks;
using MesosOrleans.Flags;
using Xunit;

namespace MesosOrleans.Tests.Unit.Flags;

public sealed class CommentedTextTests
{
    [Fact]
    public void Entries_keep_their_line_numbers() =>
        Assert.Equal([(2, "a"), (5, "b")], CommentedText.Entries("# hosts\r\n a # rack 1\r#old\n\nb\t\n"));

    [Fact]
    public void A_flag_file_loses_its_comment_lines() => Assert.Equal("a#b", FromFile(SiloFlags.Cluster, "# name\r\n\r\na#b\r\n #old\r\n"));

    [Fact]
    public void A_program_written_with_the_SDK_gets_the_whole_file() => Assert.Equal(
        "# a\nb",
        new FlagSet("keeper", "", [SiloFlags.Cluster]).Parse(["--cluster=file:///f"], readFile: _ => "# a\nb\n").Get(SiloFlags.Cluster));

    [Fact]
    public void A_script_keeps_its_comment_lines() => Assert.Equal("cat <<E\n# a\nE", FromFile(TaskFlags.Command, "cat <<E\n# a\nE\n"));

    [Fact]
    public void A_file_of_comments_switches_nothing_on() => Assert.Throws<FlagException>(() => FromFile(SecurityFlags.Insecure, "#true\n"));

    [Fact]
    public void Settings_may_have_comment_lines() => Assert.Equal("1", AppSettings.Read("# a\n{\"Mesos\": {\"port\": 1}}", "f")["port"]);

    private static T FromFile<T>(Flag<T> flag, string text) =>
        new FlagSet("mesos sample", "", [flag]).Parse([$"--{flag.Name}=file:///f"], readFile: _ => text).Get(flag);
}
