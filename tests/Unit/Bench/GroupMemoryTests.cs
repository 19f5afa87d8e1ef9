using MesosOrleans.Bench.Peers;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.Bench;

public sealed class GroupMemoryTests
{
    private const int Shared = 64 << 20, Private = 32 << 20, Interpreters = 30 << 20;

    [Fact, Trait("Category", "Long")]
    public async Task A_shared_page_counts_once_whoever_else_maps_it()
    {
        using var folder = new TemporaryFolder();
        var file = folder.File("shared", "");
        await using TestProgram first = Mapping(file), second = Mapping(file);
        await Task.WhenAll(first.Says("mapped"), second.Says("mapped"));

        Assert.InRange(GroupMemory.Bytes([first.Pid]) - Shared - Private, 0, Interpreters);
        Assert.InRange(GroupMemory.Bytes([first.Pid, second.Pid]) - Shared - (2 * Private), 0, Interpreters);
    }

    [Fact]
    public void A_process_that_is_gone_counts_nothing() => Assert.Equal(0, GroupMemory.Bytes([int.MaxValue]));

    private static TestProgram Mapping(string file) => TestProgram.StartCommand(["python3", "-S", "-c", $"""
        import mmap, signal, sys
        file = open(sys.argv[1], 'r+b')
        file.truncate({Shared})
        shared = mmap.mmap(file.fileno(), 0, mmap.MAP_SHARED | mmap.MAP_POPULATE, mmap.PROT_READ)
        private = b'x' * {Private}
        print('mapped', flush=True)
        signal.pause()
        """, file]);
}
