using MesosOrleans.FileTrees;
using MesosOrleans.Launcher;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.SystemCalls;

public sealed class FileStatusTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string Data => Path.Combine(_folder.Path, "data");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_sparse_file_has_its_length_mode_owner_and_time_and_takes_little_disk()
    {
        var modified = new DateTimeOffset(2001, 2, 3, 4, 5, 6, TimeSpan.Zero);
        using var file = File.OpenHandle(Data, FileMode.CreateNew, FileAccess.Write);
        RandomAccess.Write(file, "x"u8, 5L << 30);
        File.SetUnixFileMode(file, AtomicFile.OwnerOnly | UnixFileMode.StickyBit);
        File.SetLastWriteTimeUtc(file, modified.UtcDateTime);
        Assert.Equal(0, Native.chown(Data, 12, 34));

        var status = FileStatusStore.Of(file).GetValueOrDefault();

        Assert.Equal((FileKind.File, 1u, 12u, 34u), (status.Kind, status.Links, status.UserId, status.GroupId));
        Assert.Equal(AtomicFile.OwnerOnly | UnixFileMode.StickyBit, status.Mode);
        Assert.Equal((5L << 30) + 1, status.Size);
        Assert.InRange(status.AllocatedBytes, 1UL, 16UL << 20);
        Assert.Equal(modified, status.Modified);
    }

    [Fact]
    public void A_link_is_followed_only_on_request()
    {
        File.CreateSymbolicLink(Data, "/dev/null");

        Assert.Equal(FileKind.Link, FileStatusStore.Of(Data)?.Kind);
        Assert.True(FileStatusStore.Behind(Data) is { Kind: FileKind.CharacterDevice, Major: 1, Minor: 3 });
        Assert.Equal(FileStatusStore.Of("/dev/null")?.Location, FileStatusStore.LocationBehind(Data));
    }

    [Fact]
    public void The_roots_of_two_file_systems_of_one_kind_have_different_locations()
    {
        using var first = new SmallDisk(Data + "1");
        using var second = new SmallDisk(Data + "2");

        Assert.NotEqual(FileStatusStore.LocationBehind(Data + "1"), FileStatusStore.LocationBehind(Data + "2"));
    }

    [Fact]
    public void A_missing_file_has_no_status_and_leaves_the_reason()
    {
        var status = FileStatusStore.Behind(Data);
        var errno = Native.Errno;

        Assert.Null(status);
        Assert.Equal(PathHandle.NotFound, errno);
    }
}
