using System.Net;
using MesosOrleans.Linux;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Executors;

public sealed class SocketTableTests
{
    [Theory]
    [InlineData("127.0.0.1", "0100007F:1000 0100007F:13BB", "77", true)]
    [InlineData("[::ffff:127.0.0.1]", "0100007F:1000 0100007F:13BB", "77", true)]
    [InlineData("127.0.0.1", "0000000000000000FFFF00000100007F:1000 0000000000000000FFFF00000100007F:13BB", "77", true)]
    [InlineData("[::1]", "00000000000000000000000001000000:1000 00000000000000000000000001000000:13BB", "77", true)]
    [InlineData("127.0.0.1", "0100007F:13BB 0100007F:1000", "77", false)]
    [InlineData("127.0.0.1", "0100007F:1000 0100007F:13BB", "0", false)]
    [InlineData("127.0.0.2", "0100007F:1000 0100007F:13BB", "77", false)]
    public void Only_the_open_socket_of_the_client_is_found(string host, string ends, string inode, bool isFound) => Assert.Equal(
        isFound ? new SocketEntry(1000, inode) : null,
        SocketTable.Find(
            [$"   0: {ends} 01 00000000:00000000 00:00000000 00000000  1000        0 {inode} 1"],
            IPEndPoint.Parse($"{host}:4096"), IPEndPoint.Parse($"{host}:5051")));
}
