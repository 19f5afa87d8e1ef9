using MesosOrleans.Pages;
using Xunit;

namespace MesosOrleans.Tests.Unit.Pages;

public sealed class SandboxPathTests
{
    [Theory]
    [InlineData("stdout", "stdout")]
    [InlineData("/a//b/", "a/b")]
    [InlineData("", "")]
    [InlineData(null, "")]
    [InlineData("a/../../b", null)]
    [InlineData("..", null)]
    public void A_path_does_not_leave_the_sandbox(string? path, string? clean) => Assert.Equal(clean, SandboxPath.Clean(path));

    [Fact]
    public void The_folders_above_a_file_lead_back_to_the_sandbox() =>
        Assert.Equal([("sandbox", ""), ("a", "a"), ("b", "a/b")], SandboxPath.Above("a/b"));
}
