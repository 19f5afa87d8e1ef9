using System.Net.Sockets;
using MesosOrleans.AgentHost.Executors;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Executors;

public sealed class ExecutorProcessesTests
{
    [Fact]
    public void A_connection_of_another_user_does_not_count_although_its_process_ID_is_the_executors_now()
    {
        var processes = new ExecutorProcesses("token", firstPid: Environment.ProcessId, userId: null);

        Assert.True(processes.AdmitsPeer(Environment.ProcessId, ExecutorProcesses.AgentUserId));
        Assert.False(processes.AdmitsPeer(Environment.ProcessId, ExecutorProcesses.AgentUserId + 1));
    }

    [Fact]
    public void A_process_of_the_agents_user_speaks_only_for_executors_of_that_user()
    {
        var address = new UnixDomainSocketEndPoint($"\0{Guid.NewGuid():N}");
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        using var client = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(address);
        listener.Listen();
        client.Connect(address);
        using var accepted = listener.Accept();

        Assert.Equal(Environment.ProcessId, new ExecutorProcesses("token", null, ExecutorProcesses.AgentUserId).FindPeer(accepted, 0));
        Assert.Null(new ExecutorProcesses("token", null, ExecutorProcesses.AgentUserId + 1).FindPeer(accepted, 0));
    }
}
