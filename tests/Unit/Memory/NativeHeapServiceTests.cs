using System.Runtime.InteropServices;
using MesosOrleans.Tests.Support;
using MesosOrleans.Web;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Memory;

public sealed partial class NativeHeapServiceTests
{
    private const int Blocks = 2000, BlockBytes = 32 * 1024, KeptEach = 10;

    [Fact]
    public async Task What_was_freed_between_blocks_that_stay_goes_back_to_the_kernel()
    {
        var blocks = Enumerable.Range(0, Blocks).Select(_ => Filled()).ToArray();
        var kept = blocks.Where((_, index) => index % KeptEach == KeptEach - 1).ToArray();
        var freed = blocks.Except(kept).ToArray();
        Array.ForEach(freed, Marshal.FreeHGlobal);
        bool MostAreResident() => freed.Count(IsResident) > freed.Length / 2;
        Assert.True(MostAreResident());

        var time = new FakeTimeProvider();
        using var service = new NativeHeapService(time);
        await service.StartAsync(TestContext.Current.CancellationToken);
        await Eventually.Holds("they are given back", () =>
        {
            time.Advance(NativeHeapService.Period);
            return !MostAreResident();
        });
        Array.ForEach(kept, Marshal.FreeHGlobal);
    }

    private static nint Filled()
    {
        var block = Marshal.AllocHGlobal(BlockBytes);
        Marshal.Copy(new byte[BlockBytes], 0, block, BlockBytes);
        return block;
    }

    /// <summary>Of the page in its middle.</summary>
    private static bool IsResident(nint block) => mincore((block + (BlockBytes / 2)) & -Environment.SystemPageSize, 1, out var page) == 0 && (page & 1) == 1;

    [LibraryImport("libc")]
    private static partial int mincore(nint address, nuint length, out byte page);
}
