using System.Buffers.Binary;
using MesosOrleans.Router.Names;
using MesosOrleans.Tests.Support.Networks;
using Xunit;

namespace MesosOrleans.Tests.Unit.Routes;

public sealed class ForwarderTests
{
    [Theory]
    [InlineData(StubResolver.ServerFailure), InlineData(StubResolver.Refused)]
    [InlineData(StubResolver.NotImplemented), InlineData(StubResolver.Referral)]
    public async Task A_forwarder_that_cannot_help_gives_way_to_the_next(ushort failure)
    {
        using var first = new StubResolver(failure);
        using var second = new StubResolver(StubResolver.NoError);

        Assert.Equal(StubResolver.NoError, await Ask(new([first.Address, second.Address])));
    }

    [Fact]
    public async Task A_spare_that_refuses_at_once_does_not_hide_a_slow_answer()
    {
        using var spare = new StubResolver(StubResolver.Refused);
        using var slow = new StubResolver(StubResolver.NoError) { Gate = spare.Answered.Task };

        Assert.Equal(StubResolver.NoError, await Ask(new([slow.Address, spare.Address])));
    }

    [Fact]
    public async Task A_missing_name_is_an_answer_and_a_failure_of_all_reaches_the_client()
    {
        using var first = new StubResolver(StubResolver.NameError);
        using var second = new StubResolver(StubResolver.ServerFailure);
        var forwarders = new DnsForwarders([first.Address, second.Address]);
        Assert.Equal(StubResolver.NameError, await Ask(forwarders));

        first.Flags = StubResolver.ServerFailure;
        Assert.Equal(StubResolver.ServerFailure, await Ask(forwarders));
    }

    private static async Task<ushort> Ask(DnsForwarders forwarders)
    {
        var answer = await forwarders.Ask(new byte[20], isTcp: false);
        Assert.NotNull(answer);
        return BinaryPrimitives.ReadUInt16BigEndian(answer.AsSpan(2));
    }
}
