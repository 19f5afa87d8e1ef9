using System.Formats.Tar;
using System.Text;
using MesosOrleans.ExternalContainerizer.Docker;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Oci;
using Xunit;

namespace MesosOrleans.Tests.Containers.Docker;

/// <summary>An image's own account files cannot change the IDs that the machine gives its task.</summary>
public sealed class ImageGroupsTests
{
    [Theory]
    [InlineData("root:x:0:\nusers:x:100:\n", 0, 0b110_100_100, true), InlineData("100:x:0:\n", 0, 0b110_100_100, false)]
    [InlineData("users:x:100:\n", 0, 0b110_110_100, false)]
    [InlineData("users:x:100:\n", 1000, 0b110_100_100, false), InlineData("users:x:100:\n", 0, 0b110_110_110, false)]
    public async Task Docker_gets_groups_only_if_no_number_can_mean_another(string text, int owner, int mode, bool expected)
    {
        using var archive = new MemoryStream();
        await using (var writer = new TarWriter(archive, leaveOpen: true))
        {
            await writer.WriteEntryAsync(new PaxTarEntry(TarEntryType.Directory, "etc/"));
            var content = new MemoryStream(Encoding.UTF8.GetBytes(text));
            await writer.WriteEntryAsync(
                new PaxTarEntry(TarEntryType.RegularFile, "etc/group") { Uid = owner, Mode = (UnixFileMode)mode, DataStream = content });
        }

        archive.Position = 0;

        Assert.Equal(expected, await ImageGroups.AreTrustworthy(archive, 1000, CancellationToken.None));
    }

    [Fact]
    public void A_byte_order_mark_hides_no_group() =>
        Assert.True(ImageGroups.HasNumberAsName(new MemoryStream([0xFF, 0xFE, .. "\n100:x:999:\n"u8])));

    [Theory, InlineData("1.1.5+ds1", true), InlineData("1.2.9", true), InlineData(null, true), InlineData("1.3.0-rc.1", false)]
    public void Only_an_old_runc_looks_groups_up(string? version, bool expected) =>
        Assert.Equal(expected, RuncVersion.LooksGroupsUp(version));

    [Fact]
    public void A_number_means_itself_under_the_OCI_backend()
    {
        var (user, _) = AccountText.Find("1000:100", "1000:x:0:0::/:/bin/sh\n", "100:x:0:\n");

        Assert.Equal((1000u, 100u), (user.Uid, user.Gid));
    }
}
