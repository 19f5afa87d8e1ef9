using System.Net;
using System.Net.Sockets;
using System.Text;
using MesosOrleans.AgentHost.Volumes.Helpers;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Volumes;

public sealed class HelperDoorTests
{
    [Fact]
    public async Task Silent_and_wrong_connections_neither_get_in_nor_hold_the_task_up()
    {
        using var door = new HelperDoor(new FakeTimeProvider());
        using var silent = await Connect(door, "");
        using var wrong = await Connect(door, new string('0', door.Secret.Length) + "\n");
        using var task = await Connect(door, door.Secret + "\nstream\n");

        using var accepted = await door.Accept(CancellationToken.None);

        Assert.Equal(((IPEndPoint)task.LocalEndPoint!).Port, ((IPEndPoint)accepted!.RemoteEndPoint!).Port);
        Assert.Equal(0, await wrong.ReceiveAsync(new byte[1]));
    }

    private static async Task<Socket> Connect(HelperDoor door, string line)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, door.Port);
        await socket.SendAsync(Encoding.ASCII.GetBytes(line));
        return socket;
    }
}
