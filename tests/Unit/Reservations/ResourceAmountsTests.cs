using MesosOrleans.Reservations;
using MesosOrleans.Values;
using Xunit;
using static MesosOrleans.Tests.Unit.Reservations.OperationScene;

namespace MesosOrleans.Tests.Unit.Reservations;

public sealed class ResourceAmountsTests
{
    [Fact]
    public void Labelled_reservations_and_volumes_merge_and_a_shared_volume_counts_once()
    {
        var first = Cpu + Resources.Of(Data, SharedData);
        var second = Cpu.Flatten().Reserve(Eng with { Labels = [new("task", "2")] }) + Resources.Of(Space, SharedData);

        var sum = first.Amounts() + second.Amounts();

        Assert.Equal((Resources.Parse("cpus(eng):2;disk(eng):20"), 30), (sum.NonShared, sum.Disk));
    }
}
