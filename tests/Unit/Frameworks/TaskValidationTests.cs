using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Frameworks;

/// <summary>Rule 8.5, checks 1 to 3, in their order.</summary>
public sealed class TaskValidationTests
{
    [Theory]
    [InlineData("t")]
    [InlineData("")]
    [InlineData(".")]
    [InlineData("..")]
    [InlineData("a b:ü")]
    public void Any_other_ID_will_do(string id) => Assert.Null(Judge(id));

    [Theory]
    [InlineData("a/b")]
    [InlineData("a\\b")]
    [InlineData("a\nb")]
    [InlineData("a\0")]
    [InlineData("\u007f")]
    public void Control_characters_and_slashes_are_refused_before_anything_else(string id) => Assert.Equal(
        $"TaskID '{id}' contains invalid characters: no control character, / or \\ may be in it", Judge(id, "elsewhere", true));

    [Theory]
    [InlineData(ExecutorType.Custom, "root", "ada", "root")]
    [InlineData(ExecutorType.Custom, null, "root", "root")]
    [InlineData(ExecutorType.Custom, "", "", "root")]
    [InlineData(ExecutorType.Default, null, "root", "ada")]
    public void The_executor_of_a_group_has_a_user_of_its_own(ExecutorType type, string? named, string frameworkUser, string expected)
    {
        var task = new TaskInfo
        {
            Name = "t",
            TaskId = new("t"),
            SlaveId = new("S-0"),
            Resources = default,
            Command = new() { Value = "true", User = "ada" },
            Executor = new() { ExecutorId = new("e"), Type = type, Command = new() { Value = "id", User = named } },
        };

        Assert.Equal(expected, TaskValidation.ExecutorUserOf(task, new() { Name = "f", User = frameworkUser }));
    }

    [Fact]
    public void Another_slave_than_that_of_the_offer_is_refused_before_a_duplicate() =>
        Assert.Equal("Task uses invalid slave elsewhere while slave S-0 is expected", Judge("t", "elsewhere", true));

    [Fact]
    public void An_ID_in_use_is_refused() => Assert.Equal("Task has duplicate ID: t", Judge("t", inUse: true));

    [Fact]
    public void An_executor_of_another_framework_is_refused_after_the_ID_is_looked_at()
    {
        var executor = ASlave.Executor() with { FrameworkId = ASlave.Bob };

        Assert.Equal("Task has duplicate ID: t", Judge("t", inUse: true, executor: executor));
        Assert.Equal("ExecutorInfo has invalid framework F-1 while framework F-0 is expected", Judge("t", executor: executor));
        Assert.Null(Judge("t", executor: executor with { FrameworkId = ASlave.Ann }));
        Assert.Null(Judge("t", executor: executor with { FrameworkId = null }));
    }

    [Fact]
    public void A_secret_is_taken_where_it_is_given_and_refused_where_it_is_only_named()
    {
        var given = new Secret { Type = SecretType.Value, Value = new SecretValue([.. "s3"u8]) };

        Assert.Null(JudgeSecret(given));
        Assert.Null(JudgeSecret(given with { Type = null }));
        Assert.Equal(
            "Environment variable 'KEY' needs only secret.value and the type VALUE, or secret.reference and REFERENCE",
            JudgeSecret(new Secret { Type = SecretType.Reference }));
        Assert.NotNull(JudgeSecret(null));
        Assert.Equal("Environment variable 'KEY' is of an unknown type", JudgeSecret(given, EnvironmentVariableType.Unknown));
    }

    private static string? JudgeSecret(Secret? secret, EnvironmentVariableType type = EnvironmentVariableType.Secret)
    {
        var command = new CommandInfo { Value = "true", Environment = [new EnvironmentVariable("A", "1"), new EnvironmentVariable("KEY", "") { Type = type, Secret = secret }] };
        var ofTask = TaskValidation.Judge(ASlave.Task("t") with { Command = command }, ASlave.Ann, ASlave.Id, false);

        Assert.Equal(ofTask, TaskValidation.Judge(ASlave.Task("t") with { HealthCheck = new HealthCheck { Command = command } }, ASlave.Ann, ASlave.Id, false));
        return ofTask;
    }

    private static string? Judge(string id, string slave = "S-0", bool inUse = false, ExecutorInfo? executor = null) =>
        TaskValidation.Judge(ASlave.Task(id) with { SlaveId = new SlaveId(slave), Executor = executor }, ASlave.Ann, ASlave.Id, inUse);
}
