using System.Net.Sockets;
using System.Runtime.CompilerServices;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Protocol;
using MesosOrleans.Web;
using Microsoft.AspNetCore.Connections.Features;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>Admits a call without a token if its connection comes from one of the <see cref="ExecutorProcesses"/>.</summary>
internal sealed class ExecutorPeerCheck(ExecutorService executors, ExecutorSecrets secrets, ContainerSettings settings) : IDisposable
{
    // A search reads /proc synchronously. One runs at a time, so that strangers cannot use up the agent's threads.
    private readonly SemaphoreSlim _search = new(1);
    private readonly ConditionalWeakTable<Socket, AgentExecutor> _admitted = [];
    private readonly ConditionalWeakTable<AgentExecutor, StrongBox<int>> _lastPeers = [];

    /// <summary>With <c>--authenticate_http_executors=false</c>, whoever this guard admits may speak for any executor.</summary>
    public OwnerGuard? Waiver { get; init; }

    public Task<bool> Admits(HttpContext context, FrameworkId framework, ExecutorId id) =>
        Admits(context.Features.Get<IConnectionSocketFeature>()?.Socket, framework, id, context.RequestAborted);

    public async Task<bool> Admits(Socket? socket, FrameworkId framework, ExecutorId id, CancellationToken cancel)
    {
        if (Waiver is not null && Waiver.ValidateClient(socket) is null) return true;
        if (socket is null
            || executors.Read(machine => machine.Table.Find(framework, id)) is not { State: not ExecutorState.Terminated } executor)
        {
            return false;
        }

        if (_admitted.TryGetValue(socket, out var known) && known == executor) return true;
        await _search.WaitAsync(cancel);
        try
        {
            if (executor.ContainerStatus.ExecutorPid is null && SandboxPeer.RunsIn(socket, executor.Sandbox.Directory)) return true;
            var last = _lastPeers.GetOrCreateValue(executor);
            if (ProcessesOf(executor).FindPeer(socket, last.Value) is not { } pid) return false;
            last.Value = pid;
            _admitted.AddOrUpdate(socket, executor);
            return true;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The caller has closed the connection.
            return false;
        }
        finally
        {
            _search.Release();
        }
    }

    public void Dispose() => _search.Dispose();

    private ExecutorProcesses ProcessesOf(AgentExecutor executor)
    {
        var user = TaskUser.Of(executor.Framework.Info, executor.Info.Command, settings.SwitchUser, settings.AgentUser);
        return new ExecutorProcesses(
            secrets.Of(executor.Framework.Id, executor.Id), (int?)executor.ContainerStatus.ExecutorPid,
            user is null ? ExecutorProcesses.AgentUserId : UserAccountClient.Find(user)?.UserId);
    }
}
