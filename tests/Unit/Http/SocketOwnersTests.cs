using System.Net;
using System.Net.Sockets;
using MesosOrleans.Launcher;
using MesosOrleans.Linux;
using Xunit;

namespace MesosOrleans.Tests.Unit.Http;

public sealed class SocketOwnersTests
{
    [Theory, InlineData("127.0.0.1", false), InlineData("127.0.0.1", true), InlineData("::1", true)]
    public void Both_ends_of_a_connection_have_an_owner_until_they_are_closed(string address, bool isClientIPv6)
    {
        Assert.SkipWhen(isClientIPv6 && !Socket.OSSupportsIPv6, "this machine has no IPv6");
        using var listener = new TcpListener(IPAddress.Parse(address), 0);
        listener.Start();
        using var client = isClientIPv6 ? new TcpClient() : new TcpClient(AddressFamily.InterNetwork);
        client.Connect((IPEndPoint)listener.LocalEndpoint);
        var from = (IPEndPoint)client.Client.LocalEndPoint!;
        var to = (IPEndPoint)client.Client.RemoteEndPoint!;

        Assert.Equal(Native.geteuid(), SocketOwners.OfServer(from, to));
        using var accepted = listener.AcceptSocket();
        listener.Stop();
        Assert.Equal(Native.geteuid(), SocketOwners.OfServer(from, to));
        Assert.Equal(Native.geteuid(), SocketOwners.OfClient(from, to));

        client.Close();
        Assert.Null(SocketOwners.OfClient(from, to));
    }

    [Fact]
    public void A_listener_on_the_clients_port_does_not_stand_for_the_client()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();

        Assert.Null(SocketOwners.OfClient((IPEndPoint)listener.LocalEndpoint, new(IPAddress.Loopback, 5050)));
    }

    [Theory, InlineData(1000u, true), InlineData(0u, true), InlineData(1001u, true), InlineData(1002u, false), InlineData(null, false)]
    public void Only_the_owner_root_and_the_listed_users_are_trusted(uint? user, bool isTrusted) =>
        Assert.Equal(isTrusted, new LocalUsers(1000, [1001]).Validate(user) is null);
}
