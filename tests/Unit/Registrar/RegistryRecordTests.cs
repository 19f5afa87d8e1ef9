using MesosOrleans.Registrar;
using MesosOrleans.Tests.Unit.Log;
using Xunit;

namespace MesosOrleans.Tests.Unit.Registrar;

public sealed class RegistryRecordTests
{
    private readonly PlannedReplica _replica = new();

    [Fact]
    public async Task A_write_over_a_stale_revision_stores_none_of_its_records()
    {
        await using var registrar = await Recovered();
        Assert.True(await registrar.Write([new("quota", "a", 1, [1])], default));

        Assert.False(await registrar.Write([new("quota", "b", 1, [2]), new("quota", "a", 1, [3])], default));

        Assert.Equal([1], Assert.Single(registrar.Current.Records.All).Value);
    }

    [Fact]
    public async Task Records_of_any_kind_outlive_snapshots_and_truncation_and_deleted_ones_stay_deleted()
    {
        await using (var registrar = await Recovered())
        {
            for (byte i = 0; i < 60; i++)
            {
                var write = registrar.Current.Records.Next("quota", $"{(i < 10 ? i : 9)}", [i]);
                Assert.True(await registrar.Write([write], default));
            }

            await registrar.Write([new("quota", "0", 2, null)], default);
        }

        await using var next = await Recovered();

        Assert.True((await _replica.Describe(default)).Begin > 10);
        Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8, 59], next.Current.Records.All.Select(record => (int)record.Value![0]).Order());
        Assert.Equal(51, next.Current.Records.Find("quota", "9")!.Revision);
    }

    [Fact]
    public void An_entry_with_records_begins_as_an_empty_entry_of_format_version_1() => Assert.Equal(
        [1, 1, 0, 1, 1, (byte)'k', 1, (byte)'a', 7, 1, 1, 42],
        Slaves.Codec.Encode(new RegistryEntry.Operations([]) { Records = [new("k", "a", 7, [42])] }).ToArray());

    private async Task<RegistrarLogStore> Recovered()
    {
        var options = new RegistrarLogOptions { SnapshotEvery = 5, SnapshotPieceItems = 3, StoreTimeout = TimeSpan.FromMinutes(1) };
        var registrar = new RegistrarLogStore(PlannedReplica.Directory(_replica), Slaves.Codec, options, TimeProvider.System);
        await registrar.Recover(default);
        return registrar;
    }
}
