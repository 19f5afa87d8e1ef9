using MesosOrleans.AgentHost.Recovery;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Unit.Slaves;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Unit.Partitions;

public sealed class ReconfigurationTests
{
    private const string Before = "cpus:2;ports:[1-5];disks:{a}", Marks = "rack:a;floor:1;vlans:[1-2]";

    private static readonly RecoveredState State = new() { BootId = "boot", Slave = Info(Before, Marks) };

    [Theory]
    [InlineData("cpus:3;ports:[1-9];disks:{a,b};gpus:1", Marks, true)]
    [InlineData(Before, "zone:x;rack:a;floor:1;vlans:[1-3]", true)]
    [InlineData("cpus:1;ports:[1-5];disks:{a}", Marks, false)]
    [InlineData("cpus:2;ports:[2-9];disks:{a}", Marks, false)]
    [InlineData("cpus(web):2;ports:[1-5];disks:{a}", Marks, false)]
    [InlineData(Before, "rack:b;floor:1;vlans:[1-2]", false)]
    [InlineData(Before, "rack:a;floor:2;vlans:[1-2]", false)]
    [InlineData(Before, "rack:a;floor:1;vlans:[2-3]", false)]
    [InlineData(Before, "rack:a;floor:1", false)]
    public void Only_additions_keep_the_ID_over_a_restart_or_reboot(string resources, string attributes, bool isAddition)
    {
        RecoveryPlan Plan(string boot, bool additive) => RecoveryPlan.Of(State, Info(resources, attributes), boot, true, false, additive);

        var refusal = Assert.IsType<RecoveryPlan.Refuse>(Plan("boot", additive: false)).Reason;
        Assert.Equal(isAddition, refusal.Contains("--reconfiguration_policy=additive", StringComparison.Ordinal));
        Assert.Equal(isAddition, Plan("boot", additive: true) is RecoveryPlan.TakeOver);
        Assert.Null(Assert.IsType<RecoveryPlan.Anew>(Plan("next", additive: false)).Rebooted);
        Assert.Equal(isAddition, Assert.IsType<RecoveryPlan.Anew>(Plan("next", additive: true)).Rebooted is { IsAfterReboot: true });
    }

    private static SlaveInfo Info(string resources, string attributes) =>
        ASlave.Info(resources) with { Attributes = Attributes.Parse(attributes) };
}
