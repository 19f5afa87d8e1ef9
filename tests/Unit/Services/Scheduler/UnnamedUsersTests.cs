using MesosOrleans.Protocol;
using MesosOrleans.Services;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

public sealed class UnnamedUsersTests
{
    private static readonly TaskTemplate Command = new() { Cmd = "true" };

    private static readonly TaskTemplate Image =
        new() { Container = new() { Type = ContainerType.Docker, Docker = new() { Image = "nginx" } } };

    [Fact]
    public void A_command_gets_nobody_and_an_image_gets_its_own_user_if_root_is_allowed()
    {
        Assert.Equal(("nobody", false), UserOf(UnnamedUsers.Fill(Command, null, mayUseRoot: true)));
        Assert.Equal(("root", true), UserOf(UnnamedUsers.Fill(Image, null, mayUseRoot: true)));
        Assert.Equal(("nobody", false), UserOf(UnnamedUsers.Fill(Image, null, mayUseRoot: false)));
        Assert.Equal(("ada", false), UserOf(UnnamedUsers.Fill(Image with { User = "ada" }, null, mayUseRoot: true)));
    }

    [Fact]
    public void A_definition_that_was_stored_without_a_user_keeps_none() =>
        Assert.Null(UnnamedUsers.Fill(Command with { Cmd = "changed" }, Command, mayUseRoot: true).User);

    [Fact]
    public void A_command_beside_an_image_in_a_pod_does_not_become_root()
    {
        PodContainer[] containers = [new() { Name = "a", Task = Image }, new() { Name = "b", Task = Command }];
        var pod = new TaskTemplate { Pod = new() { Containers = [.. containers] } };

        var filled = UnnamedUsers.Fill(pod, null, mayUseRoot: true);

        Assert.Equal(("root", true), UserOf(filled));
        Assert.Equal([null, "nobody"], filled.Pod!.Containers.Select(one => one.Task.User));
    }

    [Fact]
    public void A_service_that_gives_up_its_image_must_name_a_user_for_its_volumes()
    {
        var withImage = UnnamedUsers.Fill(Image, null, mayUseRoot: true);
        var stored = new ServiceDefinition { Id = "/db", Task = withImage, Volumes = [new() { ContainerPath = "data", Size = 1 }] };

        Assert.Null(Validate(Image));
        Assert.StartsWith("The volumes of /db", Validate(Command), StringComparison.Ordinal);

        string? Validate(TaskTemplate task) =>
            UnnamedUsers.Validate(UnnamedUsers.Fill(stored with { Task = task }, stored, mayUseRoot: true, []), stored);
    }

    private static (string?, bool) UserOf(TaskTemplate task) => (task.User, task.UsesImageUser);
}
