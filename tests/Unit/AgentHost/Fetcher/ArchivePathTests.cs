using MesosOrleans.AgentHost.Fetcher;
using MesosOrleans.AgentHost.Fetcher.Archives;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Fetcher;

public sealed class ArchivePathTests
{
    [Theory]
    [InlineData("a/b", "a/b")]
    [InlineData("./a//b/", "a/b")]
    [InlineData("/a/b", "a/b")]
    [InlineData("./", "")]
    [InlineData("...", "...")]
    [InlineData(@"a\..\b", @"a\..\b")]
    public void A_name_is_a_path_below_the_sandbox(string name, string path) => Assert.Equal(path, ArchivePath.Parse(name).Text);

    [Theory, InlineData("../a"), InlineData("a/../../b"), InlineData("a/.."), InlineData("..")]
    public void A_name_that_goes_up_is_refused(string name) => Assert.Throws<FetchException>(() => ArchivePath.Parse(name));
}
