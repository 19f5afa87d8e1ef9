using MesosOrleans.ExternalContainerizer;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Containers.Plans;

/// <summary>What a user gets who is not the agent's own.</summary>
public sealed class TaskUserRulesTests
{
    private static readonly FileOwner Alice = new(1000, 100);

    [Fact]
    public void The_container_runs_as_the_tasks_user_whatever_the_command_says_of_the_image()
    {
        var plan = Plan(Alice, command => command with { User = "alice" });

        Assert.Equal(("1000:100", true), (plan.User, plan.GainsNoPrivileges));
    }

    [Theory]
    [InlineData("user", "--user=0")]
    [InlineData("user", "-u", "root")]
    [InlineData("privileged", "--privileged")]
    [InlineData("cap-add", "--cap-add=SYS_ADMIN")]
    [InlineData("device", "--device=/dev/sda")]
    [InlineData("env-file", "--env-file=/root/secrets")]
    [InlineData("volumes-from", "--volumes-from=another")]
    [InlineData("link", "--link=another:db")]
    [InlineData("security-opt", "--security-opt=seccomp=unconfined")]
    [InlineData("network", "--net=container:another")]
    public void What_is_roots_is_refused_to_others(string option, params string[] words)
    {
        var refusal = Assert.Throws<ContainerizerException>(() => Plan(Alice, null, words)).Message;

        Assert.StartsWith(
            $"container option '--{option}': the task runs as 'alice', and only root may ask for that", refusal, StringComparison.Ordinal);
        Assert.False(Plan(new FileOwner(0, 0), null, words).GainsNoPrivileges);
    }

    [Fact]
    public void Every_option_that_a_backend_honours_is_classified()
    {
        var unlisted = RunOptions.Names.Where(name => ContainerParameters.PrivilegeOf(new(name, "x")) == Privileges.Unlisted);

        Assert.Empty(unlisted);
        Assert.Empty(ContainerParameters.Harmless.Concat(ContainerParameters.Described).Except(RunOptions.Names));
    }

    private static ContainerPlan Plan(FileOwner user, Func<CommandInfo, CommandInfo>? change, params string[] options)
    {
        var command = Launches.Command("true", options);
        var launch = Launches.OfTask(change?.Invoke(command) ?? command) with { User = "alice" };
        return TaskUserRules.Admit(Launches.Plan(launch), user).Plan;
    }
}
