using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Nested;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Volumes;

public sealed class ParentVolumeRightsTests : IDisposable
{
    private static readonly UserAccount Member = new("member", 4711, 4711, []);

    private readonly TemporaryFolder _sandbox = new();

    public void Dispose() => _sandbox.Dispose();

    [Fact]
    public void A_directory_is_not_reached_through_one_that_the_parents_user_cannot_enter()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "becoming another user needs root");
        Directory.CreateDirectory($"{_sandbox.Path}/closed/open");
        Directory.CreateDirectory($"{_sandbox.Path}/public/open");
        File.SetUnixFileMode(_sandbox.Path, (UnixFileMode)0b111_101_101);
        File.SetUnixFileMode($"{_sandbox.Path}/closed", (UnixFileMode)0b111_000_000);

        ParentVolumes.Open(_sandbox.Path, "public/open", null, Member).Dispose();

        Assert.ThrowsAny<IOException>(() => ParentVolumes.Open(_sandbox.Path, "closed/open", null, Member));
    }

    [Fact]
    public void A_missing_directory_is_not_created_in_a_read_only_volume()
    {
        var volume = new VolumeUse("id", _sandbox.Path, "data") { IsReadOnly = true };

        var refusal = Assert.Throws<ContainerizerException>(() => ParentVolumes.Open("/unused", "data/new", volume, null));

        Assert.Contains("read-only", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(_sandbox.Path));
    }
}
