using MesosOrleans.Http;
using Xunit;

namespace MesosOrleans.Tests.Unit.Http;

public sealed class OwnHostsTests
{
    private readonly OwnHosts _hosts = new(["node1", "192.0.2.7"]);

    [Theory, InlineData(""), InlineData("localhost"), InlineData("LocalHost."), InlineData("ui.localhost"), InlineData("127.0.0.1")]
    [InlineData("127.0.1.1"), InlineData("[::1]"), InlineData("NODE1"), InlineData("192.0.2.7")]
    public void Loopback_and_the_programs_own_names_are_known(string host) => Assert.True(_hosts.Contains(host));

    [Theory, InlineData("other.example"), InlineData("localhost.example"), InlineData("notlocalhost"), InlineData("127.0.0.1.example")]
    [InlineData("node1.example"), InlineData("0.0.0.0"), InlineData("[::]"), InlineData("192.0.2.8"), InlineData(".")]
    public void Every_other_name_is_unknown(string host) => Assert.False(_hosts.Contains(host));
}
