using System.Text;
using MesosOrleans.Authentication;
using MesosOrleans.Frameworks;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Silo.Libprocess;
using MesosOrleans.Tests.Support;
using MesosOrleans.Wire;
using Xunit;

namespace MesosOrleans.Tests.Unit.Libprocess;

public sealed class DriverMessageTests
{
    private static readonly byte[] Info = [.. Text(1, "user"), .. Text(2, "name"), .. Id(3, "f"), .. Text(12, "web")];

    [Fact]
    public void Every_message_of_the_captured_schedulers_is_taken()
    {
        var requests = CapturedMessage.Read().Where(message => message.From.StartsWith("scheduler", StringComparison.Ordinal))
            .Select(message => DriverRequests.Read(message.Name, message.Body, int.MaxValue)).ToArray();

        Assert.NotEmpty(requests);
        Assert.All(requests, it => Assert.True(it is DriverRequest.Register or DriverRequest.Submit { Calls: [not DriverCall.Refused] }));
    }

    [Fact]
    public void The_captured_exchanges_end_as_they_did_with_Mesos()
    {
        var verdicts = CapturedMessage.Read("09").Where(message => message.Name == AuthenticationMessages.AuthenticationStep.Name)
            .Select(message => Encoding.UTF8.GetString(AuthenticationMessages.AuthenticationStep.Read(message.Body).Data.AsSpan())).Chunk(2)
            .Select(steps => CramMd5.Verify(steps[1][1] == 'l' ? new("alice", "secret1") : new("agent", "secret2"), steps[0], steps[1]));

        Assert.Equal([true, false, true], verdicts);
    }

    [Fact]
    public void Subscribe_has_the_unversioned_field_numbers()
    {
        byte[] Call(byte[] constraints) =>
            [.. Id(1, "f"), 2 << 3, 1, .. Field(3, [.. Field(1, Info), 2 << 3, 1, .. Text(3, "web"), .. Field(4, constraints)])];

        Assert.True(Read(Call([])) is DriverRequest.Register { Force: true, IsLegacy: false, SuppressedRoles: ["web"] });
        var refused = Assert.IsType<DriverRequest.InvalidRegistration>(Read(Call(Field(1, [.. Text(1, "web"), .. Field(2, [])]))));
        Assert.Contains("offer_constraints", refused.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_accept_of_Mesos_0_22_is_not_taken_for_a_suppress()
    {
        var submit = Assert.IsType<DriverRequest.Submit>(Read([.. Field(1, Info), 2 << 3, 12, .. Field(10, Id(1, "o"))]));

        Assert.Equal("f", submit.Framework.Value);
        Assert.True(submit.Calls is [DriverCall.Submit { Call: SchedulerCall.Accept { OfferIds: [{ Value: "o" }] } }]);
    }

    [Fact]
    public void An_unreadable_accept_still_names_its_tasks_and_declines_its_offer()
    {
        var (launch, group) = (Field(2, Field(1, Id(2, "t"))), Field(7, Field(2, Field(1, Id(2, "member")))));

        var request = Read([.. Id(1, "f"), 2 << 3, 3, .. Field(4, [.. Id(1, "o"), .. Field(2, launch), .. Field(2, group)])]);

        Assert.True(Assert.IsType<DriverRequest.Submit>(request).Calls is
        [
            DriverCall.Refused { Tasks: [{ Value: "t" }, { Value: "member" }] },
            DriverCall.Submit { Call: SchedulerCall.Accept { OfferIds: [{ Value: "o" }], Tasks: [] } },
        ]);
    }

    [Fact]
    public void Field_6_of_a_command_is_a_health_check_or_the_shell_flag_by_its_wire_type()
    {
        var codec = CommandInfoCodec.Instance;

        Assert.True(codec.FromProtobuf(Field(6, []), Dialect.Libprocess) is { HealthCheck: not null, Shell: true });
        Assert.True(codec.FromProtobuf([6 << 3, 0], Dialect.Libprocess) is { HealthCheck: null, Shell: false });
        Assert.Equal([.. Text(3, ""), 6 << 3, 0], codec.ToProtobuf(CommandInfo.None with { Shell = false }, Dialect.Libprocess));
    }

    private static DriverRequest Read(byte[] call) => DriverRequests.Read("mesos.scheduler.Call", call, int.MaxValue);

    private static byte[] Field(int number, byte[] value) => [(byte)((number << 3) | 2), (byte)value.Length, .. value];

    private static byte[] Text(int number, string value) => Field(number, Encoding.UTF8.GetBytes(value));

    private static byte[] Id(int number, string value) => Field(number, Text(1, value));
}
