using MesosOrleans.AgentHost.Containerizers;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Containerizers;

public sealed class UserAccountClientTests
{
    [Fact]
    public void A_name_does_not_end_at_a_NUL()
    {
        Assert.Equal(0u, UserAccountClient.Find("root")!.UserId);
        Assert.Null(UserAccountClient.Find("root\0"));
    }
}
