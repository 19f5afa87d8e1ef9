using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.FileTrees;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Containerizers;

public sealed class SandboxUsageTests
{
    private const int Megabyte = 1 << 20;

    [Fact]
    public void A_file_counts_although_its_path_is_too_long_for_the_kernel_and_its_name_is_not_UTF8()
    {
        using var sandbox = new TemporaryFolder();
        var directory = DirectoryHandle.Open(sandbox.Path);
        var name = RawName.Of(new string('d', 200));
        for (var depth = 0; depth < 30; depth++)
        {
            using var above = directory;
            above.TryCreateDirectory(name);
            directory = above.OpenDirectory(name)!;
        }

        using (directory)
        using (var file = directory.CreateFile(new RawName("\u00ff")))
        {
            RandomAccess.Write(file, System.Security.Cryptography.RandomNumberGenerator.GetBytes(Megabyte), 0);
        }

        var used = DiskUsageStore.Of(sandbox.Path);

        TreeEraser.Empty(sandbox.Path);
        Assert.InRange(used, (ulong)Megabyte, 2UL * Megabyte);
    }
}
