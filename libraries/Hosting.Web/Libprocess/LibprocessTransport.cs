using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using MesosOrleans.Flags;
using MesosOrleans.Http;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Web;
using MesosOrleans.Wire;

namespace MesosOrleans.Libprocess;

/// <summary>
/// The libprocess side of a silo or an agent. Adapters register handlers before the server starts, and answer through links. The
/// messages of one connection are handled in order, one at a time, so a handler that waits slows only its own peer.
/// </summary>
internal sealed partial class LibprocessTransport(
    LibprocessOptions options, OwnerGuard guard, TimeProvider time, ILogger<LibprocessTransport> log)
{
    /// <summary>Open connections of <see cref="Send"/> to one address. Further messages are dropped, and the peer asks again.</summary>
    private const int MaxRepliesPerAddress = 256;

    private readonly Dictionary<(string Actor, string Name), Func<Sender, ReadOnlyMemory<byte>, ValueTask>> _handlers = [];
    private readonly ByteBudget _incoming = NewBudget(options), _outgoing = NewBudget(options);
    private readonly Connector _connector =
        new() { Handshake = options.Tls is { } tls ? tls.AsPeer : null, Downgrades = options.Downgrades };
    private readonly ReplyPolicy _policy = new(options.Networks, new(MachineAddresses));
    private readonly OpenLimit _replies = new(MaxRepliesPerAddress);
    private readonly DropWarnings _warnings = new();

    public LibprocessOptions Options => options;

    /// <summary>A <see cref="MessageException"/> from the handler drops the message with a warning.</summary>
    public void Handle(string actor, string name, Func<Sender, ReadOnlyMemory<byte>, ValueTask> handler) =>
        _handlers.Add((actor, name), handler);

    public void Handle<T>(string actor, MessageType<T> type, Func<Sender, T, ValueTask> handler) =>
        Handle(actor, type.Name, (sender, body) => handler(sender, type.Read(body)));

    /// <summary>Ask this before connecting to a PID from storage or from a message's body. A <see cref="Sender"/> has passed it.</summary>
    public bool MayConnect(IPAddress source, Pid peer) =>
        options.IsEnabled && peer.UnresolvedHost is null && _policy.Allows(source, peer.Endpoint.Address);

    /// <summary>Replaces a host name by an address of it that the source may name. Without one, the PID stays unresolved.</summary>
    public async ValueTask<Pid> Resolve(IPAddress source, Pid peer)
    {
        if (!options.IsEnabled || peer.UnresolvedHost is not { } host) return peer;
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(host, AddressFamily.InterNetwork).WaitAsync(TimeSpan.FromSeconds(10), time);
            return addresses.Select(one => new Pid(peer.Id, new(one, peer.Endpoint.Port))).FirstOrDefault(p => MayConnect(source, p), peer);
        }
        catch (Exception e) when (e is SocketException or TimeoutException or ArgumentException)
        {
            Warn(source, $"the host name {host} does not resolve: {e.Message}");
            return peer;
        }
    }

    public Link Link(Pid peer) => new(peer.Endpoint, _connector, _outgoing, time);

    /// <summary>Sends one message on a connection of its own, in no order with others.</summary>
    public void Send<T>(Pid from, Pid to, MessageType<T> type, T message)
    {
        var address = to.Endpoint.Address.ToString();
        if (_replies.TryOpen(address))
        {
            using var link = Link(to);
            link.Send(from, to, type, message);
            _ = link.Finished.ContinueWith(_ => _replies.Close(address), TaskScheduler.Default);
        }
    }

    /// <summary>Logs why a message was dropped, once a minute, because peers repeat their messages.</summary>
    public void Warn(IPAddress source, string reason)
    {
        reason = PeerText.OneLine(reason);
        if (_warnings.TryAdd(source, reason, time.GetUtcNow()))
        {
            LogDropped(source, reason);
        }
    }

    public MessageParser NewParser(IPAddress source) => new(options.MaxMessageBytes, _incoming, source);

    public async ValueTask<HttpStatusCode> Dispatch(Sender sender, MessageHead head, ReadOnlyMemory<byte>? body)
    {
        if (FindKey(head) is { } key)
        {
            sender = sender with { Key = key };
            head = head with { To = head.To[..^(key.Length + 1)] };
        }
        else
        {
            if (!options.PublicMessages.Contains(head.Name) && guard.ValidateClient(sender.Socket) is { } stranger)
            {
                return Drop(HttpStatusCode.Forbidden, stranger);
            }

            if (sender.Pid.UnresolvedHost is not null) sender = sender with { Pid = await Resolve(sender.Source, sender.Pid) };
            if (!MayConnect(sender.Source, sender.Pid))
            {
                return Drop(HttpStatusCode.Forbidden, options.IsEnabled
                    ? $"the sender names another address than its own; set its LIBPROCESS_IP, or a silo's --{LibprocessFlags.Networks.Name}"
                    : $"programs built on libmesos are not served; start this process with --{LibprocessFlags.Enabled.Name}");
            }
        }

        if (!_handlers.TryGetValue((head.To, head.Name), out var handler))
        {
            var isActor = _handlers.Keys.Any(key => key.Actor == head.To);
            return Drop(isActor ? HttpStatusCode.Accepted : HttpStatusCode.NotFound, $"'{head.To}' takes no such message");
        }

        if (body is null)
        {
            return Drop(HttpStatusCode.RequestEntityTooLarge,
                $"it is larger than {BytesText.Format(options.MaxMessageBytes)}, or too many large messages arrive at once");
        }

        try
        {
            await handler(sender, body.Value);
            return HttpStatusCode.Accepted;
        }
        catch (Exception e)
        {
            // The connection stays open: a driver never makes its link again.
            return Drop(e is MessageException ? HttpStatusCode.BadRequest : HttpStatusCode.ServiceUnavailable, e.Message);
        }

        HttpStatusCode Drop(HttpStatusCode status, string reason)
        {
            Warn(sender.Source, $"{head.Name} of {sender.Pid}: {reason}");
            return status;
        }
    }

    /// <summary>Returns the key in the receiver's name, or null if there is none or the message takes none.</summary>
    public string? FindKey(MessageHead head) =>
        options.IsEnabled && options.KeyedMessages.Contains(head.Name) && head.To.Split(Sender.KeySeparator) is [_, var key] ? key : null;

    private static ByteBudget NewBudget(LibprocessOptions options) => new(8 * options.MaxMessageBytes, 32 * options.MaxMessageBytes);

    private static HashSet<IPAddress> MachineAddresses() =>
        [.. IPGlobalProperties.GetIPGlobalProperties().GetUnicastAddresses().Select(unicast => unicast.Address)];

    [LoggerMessage(6201, LogLevel.Warning, "Dropped a libprocess message from {Source}: {Reason}")]
    private partial void LogDropped(IPAddress source, string reason);
}
