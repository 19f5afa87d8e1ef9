using MesosOrleans.Cli.Commands;
using Xunit;

namespace MesosOrleans.Tests.Unit.Cli.Commands;

/// <summary>What people who do not know the commands are told.</summary>
public sealed class HelpTextTests
{
    [Theory]
    [InlineData("exceute", "mesos: unknown command 'exceute'; did you mean 'execute'?\nsee mesos help")]
    [InlineData("locla", "mesos: unknown command 'locla'; did you mean 'local'?\nsee mesos help")]
    [InlineData("xyzzyx", "mesos: unknown command 'xyzzyx'\nsee mesos help")]
    public void A_mistyped_command_is_answered_with_the_nearest(string typed, string expected) =>
        Assert.Equal(expected, HelpText.Unknown(typed, CommandTable.All));

    [Theory]
    [InlineData("deploy shop.yaml --force", "service run shop.yaml --force"), InlineData("scale web 3", "service scale web 3")]
    [InlineData("service logs -f web", "logs -f web"), InlineData("service rm web", "service stop web"), InlineData("job ls", "job list")]
    [InlineData("ls up", "ls up"), InlineData("service status logs", "service status logs")]
    public void The_words_of_other_tools_lead_to_ours(string typed, string meant) =>
        Assert.Equal(meant, string.Join(' ', Aliases.Resolve(typed.Split(' '))));

    [Fact]
    public void The_overview_names_every_command_and_every_exit_code()
    {
        var text = HelpText.Overview(CommandTable.All);
        var unlisted = CommandTable.All.Where(command => !text.Contains($"\n  {command.Name} ", StringComparison.Ordinal));
        Assert.Equal("slaves", Assert.Single(unlisted).Name);
        Assert.All(
            ["0 success", "1 failure", "2 invalid", "124 ", "130 ", "128+n"], code => Assert.Contains(code, text, StringComparison.Ordinal));
    }
}
