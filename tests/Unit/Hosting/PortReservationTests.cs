using System.Net;
using System.Net.Sockets;
using MesosOrleans.Hosting;
using Xunit;

namespace MesosOrleans.Tests.Unit.Hosting;

public sealed class PortReservationTests
{
    [Fact]
    public void A_reserved_port_is_given_to_nobody_who_asks_for_a_free_one()
    {
        // Without the reservation, dozens of these listeners would get one of the ports.
        using var reserved = new PortReservation(IPAddress.Loopback, [.. Enumerable.Repeat(("port", 0), 200)]);
        var ports = reserved.Ports.ToHashSet();
        for (var i = 0; i < 2000; i++)
        {
            using var other = Listen(0);
            Assert.DoesNotContain(((IPEndPoint)other.LocalEndpoint).Port, ports);
        }
    }

    [Fact]
    public async Task One_server_can_listen_on_a_reserved_port_and_the_second_is_told_the_flag()
    {
        using var reserved = new PortReservation(IPAddress.Loopback, ("silo_port", 0));
        using var first = Listen(reserved.Ports[0]);

        var refusal = await Assert.ThrowsAsync<PortInUseException>(() => reserved.Guard(Task.Run(() => Listen(reserved.Ports[0]))));

        Assert.StartsWith($"--silo_port={reserved.Ports[0]} cannot be used", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void One_port_for_two_flags_is_refused() => Assert.StartsWith(
        "--a=7000 and --b=7000 cannot be used together",
        Assert.Throws<PortInUseException>(() => Ports.Claim(IPAddress.Loopback, ("a", 7000), ("b", 7000))).Message,
        StringComparison.Ordinal);

    private static TcpListener Listen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        listener.Start();
        return listener;
    }
}
