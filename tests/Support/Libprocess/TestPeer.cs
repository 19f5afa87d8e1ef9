using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using System.Threading.Channels;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol.Libprocess;
using static MesosOrleans.Protocol.Libprocess.AuthenticationMessages;

namespace MesosOrleans.Tests.Support;

/// <summary>A libprocess process on loopback. It frames its messages as libmesos does, and disposing it looks like an exit.</summary>
internal sealed class TestPeer : IAsyncDisposable
{
    private static readonly TimeSpan ReceiveTimeout = TimeSpan.FromMinutes(1);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _exit = new();
    private readonly Channel<Message> _inbox = Channel.CreateUnbounded<Message>();
    private readonly List<Message> _skipped = [];
    private readonly Task _accepting;
    private Stream? _link;

    public TestPeer(string id, string target)
    {
        _listener.Start();
        (Pid, Target) = (new Pid(id, (IPEndPoint)_listener.LocalEndpoint), Pid.Parse(target));
        _accepting = Accept();
    }

    public Pid Pid { get; }

    public Pid Target { get; }

    /// <summary>Uses the framing of Mesos 0.19.</summary>
    public bool IsLegacy { get; init; }

    public TlsIdentity? Tls { get; init; }

    /// <summary>Where connections really go, as behind a load balancer. Null for <see cref="Target"/>.</summary>
    public IPEndPoint? Route { get; set; }

    public IPAddress Source { get; set; } = IPAddress.Loopback;

    /// <summary>How often each kind of message has arrived.</summary>
    public ConcurrentDictionary<string, int> Counts { get; } = new();

    /// <summary>Gives the answer to a message that is answered at once, such as a ping, or null.</summary>
    public Func<Message, (string Name, byte[] Body)?>? Responder { get; init; }

    public async Task<bool> LogIn(Credential credential, Action? beforeEachStep = null, Pid? onBehalfOf = null)
    {
        var client = $"authenticatee({Random.Shared.Next()})";
        await Step(Authenticate, new($"{onBehalfOf ?? Pid}"));
        await Step(AuthenticationStart, new((await Receive(AuthenticationMechanisms)).Mechanisms.Single()));
        var challenge = Encoding.UTF8.GetString((await Receive(AuthenticationStep)).Data.AsSpan());
        await Step(AuthenticationStep, new([.. Encoding.UTF8.GetBytes(CramMd5.Respond(credential, challenge))]));
        return (await Receive("end of the exchange", message => message.To == client)).Name == AuthenticationCompleted.Name;

        Task Step<T>(MessageType<T> type, T message)
        {
            beforeEachStep?.Invoke();
            return Send(type, message, client);
        }
    }

    public Task Send<T>(MessageType<T> type, T message, string? actor = null) => Send(type.Name, type.Write(message), actor);

    public async Task Send(string name, byte[] body, string? actor = null) =>
        await (_link ??= await Connect()).WriteAsync(Frame(name, body, actor));

    /// <summary>The next message goes on a new connection.</summary>
    public void Unlink() => Interlocked.Exchange(ref _link, null)?.Dispose();

    /// <summary>Takes the oldest message that fits. The others stay for later calls.</summary>
    public async Task<T> Receive<T>(MessageType<T> type, Func<T, bool>? fits = null) =>
        type.Read((await Receive(type.Name, message => message.Name == type.Name && fits?.Invoke(type.Read(message.Body)) != false)).Body);

    public async Task<Message> Receive(string expected, Predicate<Message> fits)
    {
        using var timeout = new CancellationTokenSource(ReceiveTimeout);
        try
        {
            int index;
            while ((index = _skipped.FindIndex(fits)) < 0)
            {
                _skipped.Add(await Next(timeout.Token));
            }

            var found = _skipped[index];
            _skipped.RemoveAt(index);
            return found.From == Target ? found : throw new InvalidOperationException($"libmesos would drop {expected} from {found.From}");
        }
        catch (OperationCanceledException)
        {
            var others = _skipped.Select(message => $"{message.Name}: {PeerText.OneLine(Encoding.ASCII.GetString(message.Body.Span))}");
            throw new TimeoutException($"{Pid} got no fitting {expected}, but:\n{string.Join('\n', others)}");
        }
    }

    public ValueTask<Message> Next(CancellationToken cancel) => _inbox.Reader.ReadAsync(cancel);

    public bool HasUnread => _inbox.Reader.Count > 0;

    public async ValueTask DisposeAsync()
    {
        Unlink();
        await _exit.CancelAsync();
        await _accepting;
    }

    private byte[] Frame(string name, byte[] body, string? actor = null)
    {
        var from = Pid with { Id = actor ?? Pid.Id };
        var head = $"POST /{Target.Id}/{name} HTTP/1.{(IsLegacy ? 0 : 1)}\r\nUser-Agent: libprocess/{from}\r\n"
            + (IsLegacy ? "Connection: Keep-Alive\r\n" : $"Libprocess-From: {from}\r\nConnection: Keep-Alive\r\nHost: \r\n")
            + (body.Length == 0 ? "\r\n" : "Transfer-Encoding: chunked\r\n\r\n");
        return new CapturedMessage("", "", head, body).Wire;
    }

    private async Task<Stream> Connect()
    {
        var client = new TcpClient(new IPEndPoint(Source, 0)) { NoDelay = true };
        await client.ConnectAsync(Route ?? Target.Endpoint);
        if (Tls is null)
        {
            return client.GetStream();
        }

        var secure = new SslStream(client.GetStream());
        await Tls.AsClient(secure, _exit.Token);
        return secure;
    }

    private async Task Accept()
    {
        var connections = new List<Task>();
        try
        {
            while (true)
            {
                connections.Add(Serve(new NetworkStream(await _listener.AcceptSocketAsync(_exit.Token), ownsSocket: true)));
            }
        }
        catch (OperationCanceledException)
        {
            _listener.Dispose();
            await Task.WhenAll(connections);
        }
    }

    private async Task Serve(Stream plain)
    {
        await using var stream = Tls is null ? plain : new SslStream(plain);
        using var parser = new MessageParser(int.MaxValue, new ByteBudget(int.MaxValue, int.MaxValue), IPAddress.Loopback);
        try
        {
            await (Tls?.AsServer((SslStream)stream, silosOnly: true, _exit.Token) ?? Task.CompletedTask);
            await MessageReceiver.Run(PipeReader.Create(stream), PipeWriter.Create(stream), parser, Take, TimeProvider.System, _exit.Token);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException or AuthenticationException)
        {
            // The end of an incoming connection means nothing to libprocess.
        }
    }

    private async ValueTask<HttpStatusCode> Take(MessageHead head, ReadOnlyMemory<byte>? body)
    {
        Counts.AddOrUpdate(head.Name, 1, (_, count) => count + 1);
        var message = new Message(head.From, head.To, head.Name, body!.Value);
        if (Responder?.Invoke(message) is var (name, answer))
        {
            await using var connection = await Connect();
            await connection.WriteAsync(Frame(name, answer));
        }
        else
        {
            _inbox.Writer.TryWrite(message);
        }

        return HttpStatusCode.Accepted;
    }
}
