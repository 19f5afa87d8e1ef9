using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Sessions;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Xunit;

namespace MesosOrleans.Tests.Unit.Grains;

public sealed class RestoreGraceTests
{
    [Fact]
    public async Task After_a_restore_an_unknown_framework_is_waited_for_and_is_gone_an_hour_later()
    {
        await using var silo = await OneSilo.Start(new MasterSettings());
        await using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var (registry, codec) = (new RegistryRecordsClient(silo.Grains), new RecordCodec(services.GetRequiredService<Serializer>()));
        await registry.Write([.. codec.Put(RecordTable.Empty, RecordKinds.RestoreGrace, true)]);
        Assert.Equal(Receipt.Busy, await Report("early"));

        silo.Time.Advance(TimeSpan.FromHours(1));
        await silo.WakesUntil("the grace has ended", async () => (await registry.Read((RecordKinds.RestoreGrace.Name, null)))!.Count == 0);

        Assert.Equal(Receipt.Gone, await Report("late"));

        Task<Receipt> Report(string framework) =>
            silo.Grains.Framework(new FrameworkId(framework)).Report(new SlaveId("agent"), 0, new Batch<SlaveFact>(Guid.NewGuid(), 0, []));
    }
}
