using MesosOrleans.Allocation;
using Xunit;

namespace MesosOrleans.Tests.Unit.Allocation;

/// <summary>Rule 7.10.</summary>
public sealed class WhitelistTests
{
    private readonly AllocatorScene _scene = new();

    [Theory]
    [InlineData("a\nb\n", "a b A", "c")]
    [InlineData("Host.Example. // new\nb ; old", "host.example B.", "new old")]
    [InlineData(" a \r\n\n b", "a b", "")]
    [InlineData("", "", "a")]
    [InlineData("*", "*", "a")]
    public void A_list_has_one_host_name_a_line(string text, string allowed, string others)
    {
        var list = Whitelist.Parse(text);

        Assert.All(allowed.Split(' ', StringSplitOptions.RemoveEmptyEntries), host => Assert.True(list.Allows(host)));
        Assert.All(others.Split(' ', StringSplitOptions.RemoveEmptyEntries), host => Assert.False(list.Allows(host)));
    }

    [Fact]
    public void Comments_are_skipped_and_any_line_end_separates_hosts()
    {
        var list = Whitelist.Parse("# rack 1\rhost-a # new\r#host-b\r\nhost-c");

        Assert.Equal([true, false, true], [list.Allows("host-a"), list.Allows("#host-b"), list.Allows("host-c")]);
    }

    [Fact]
    public void Without_a_list_every_slave_is_allowed() => Assert.True(Whitelist.Everybody.Allows("a"));

    [Fact]
    public void A_slave_that_is_not_on_the_list_is_not_offered_and_one_that_comes_onto_it_is()
    {
        _scene.Allocator.SetWhitelist(Whitelist.Parse("host-a"));
        _scene.Frameworks("f");
        _scene.Slave("a", "cpus:1;mem:64");
        _scene.Slave("b", "cpus:2;mem:64");
        Assert.Equal(["f@a cpus(*):1; mem(*):64"], _scene.Offer());

        _scene.Allocator.SetWhitelist(Whitelist.Parse("host-b"));
        Assert.Equal(["f@b cpus(*):2; mem(*):64"], _scene.Offer());
        _scene.Return("f", "a", "cpus:1;mem:64");
        Assert.Empty(_scene.Offer());
    }

    [Fact]
    public void When_everybody_is_allowed_again_so_are_those_that_were_not()
    {
        _scene.Allocator.SetWhitelist(Whitelist.Parse(""));
        _scene.Frameworks("f");
        _scene.Slave("a", "cpus:1;mem:64");
        Assert.Empty(_scene.Offer());

        _scene.Allocator.SetWhitelist(Whitelist.Everybody);
        Assert.Equal(["f@a cpus(*):1; mem(*):64"], _scene.Offer());
    }
}
