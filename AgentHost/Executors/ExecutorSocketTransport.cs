using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>Hands the connections of all executors' sockets to Kestrel, which cannot add listeners while it runs.</summary>
internal sealed class ExecutorSocketTransport(ExecutorSocketStore sockets, ILogger<ExecutorSocketTransport> log)
    : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    /// <summary>Kestrel must be told to listen here.</summary>
    public static EndPoint Address { get; } = new SandboxesEndPoint();

    public bool CanBind(EndPoint endpoint) => endpoint is SandboxesEndPoint;

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        ValueTask.FromResult<IConnectionListener>(new Listener(sockets, log));

    private sealed class SandboxesEndPoint : EndPoint
    {
        public override string ToString() => "unix:/" + ExecutorSocketStore.Name;
    }

    private sealed class Listener(ExecutorSocketStore sockets, ILogger log) : IConnectionListener
    {
        private readonly SocketConnectionContextFactory _contexts = new(new SocketConnectionFactoryOptions(), log);
        private readonly CancellationTokenSource _unbound = new();

        public EndPoint EndPoint => Address;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            try
            {
                return _contexts.Create(await sockets.Accepted.ReadAsync(_unbound.Token));
            }
            catch (OperationCanceledException)
            {
                return null;
            }
        }

        public async ValueTask UnbindAsync(CancellationToken cancellationToken = default) => await _unbound.CancelAsync();

        public ValueTask DisposeAsync()
        {
            _contexts.Dispose();
            _unbound.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
