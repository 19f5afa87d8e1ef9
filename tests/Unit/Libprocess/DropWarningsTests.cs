using System.Net;
using MesosOrleans.Libprocess;
using Xunit;

namespace MesosOrleans.Tests.Unit.Libprocess;

public sealed class DropWarningsTests
{
    [Fact]
    public void A_peer_with_ever_new_garbage_does_not_silence_the_warnings_about_others()
    {
        var (warnings, now) = (new DropWarnings(), DateTimeOffset.UnixEpoch);
        var other = IPAddress.Parse("127.0.0.2");

        Assert.Equal(50, Enumerable.Range(0, 2000).Count(index => warnings.TryAdd(IPAddress.Loopback, $"garbage {index}", now)));

        Assert.True(warnings.TryAdd(other, "no TLS", now));
        Assert.False(warnings.TryAdd(other, "no TLS", now));
        Assert.True(warnings.TryAdd(IPAddress.Loopback, "garbage 0", now.AddMinutes(2)));
    }
}
