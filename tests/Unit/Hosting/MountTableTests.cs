using MesosOrleans.FileTrees;
using Xunit;

namespace MesosOrleans.Tests.Unit.Hosting;

public sealed class MountTableTests
{
    [Fact]
    public void A_mount_point_is_unescaped()
    {
        var entries = MountTable.Parse(@"36 35 98:0 / /my\040-\040data/a\011b\012c\134040 rw shared:1 - tmpfs  rw,size=1k" + "\n");

        Assert.Equal(new MountEntry("/my - data/a\tb\nc\\040", "tmpfs", "rw,size=1k"), Assert.Single(entries));
    }
}
