using System.Net;
using MesosOrleans.Connection;
using Orleans.Serialization;

namespace MesosOrleans.Links;

/// <summary>Knows where the agent's cluster is, and opens links to it.</summary>
internal sealed class LinkDialer
{
    /// <summary>This includes the handshake, which waits for its turn at a busy silo.</summary>
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Each lookup opens a ZooKeeper session, so waiting agents must not ask in every round.</summary>
    private static readonly TimeSpan LookupInterval = TimeSpan.FromSeconds(1);

    private readonly string _master;
    private readonly MasterLocator _locator;
    private readonly SiloAddressBook _book;
    private readonly TlsIdentity? _tls;
    private readonly Serializer _serializer;
    private readonly AgentReceivers _receivers;
    private readonly Action _changed;
    private readonly TimeProvider _time;
    private string? _clusterId;
    private long? _lookedUpAt;

    /// <exception cref="FormatException">The address is malformed.</exception>
    public LinkDialer(string master, TlsIdentity? tls, Serializer serializer, AgentReceivers receivers, Action changed, TimeProvider time)
    {
        _master = master;
        _locator = new MasterLocator(master, tls is not null);
        _book = new SiloAddressBook(_locator.Listed, Random.Shared);
        _tls = tls;
        _serializer = serializer;
        _receivers = receivers;
        _changed = changed;
        _time = time;
    }

    public SiloValidator? Validate { get; init; }

    public IReadOnlyList<Uri> Configured => _book.Configured;

    /// <summary>The value of <c>--master</c> for an Orleans client, with the silos that have joined since the agent started.</summary>
    public string GatewayMaster => _locator.Listed.Count == 0
        ? _master
        : string.Join(',', _book.Configured.Union(_book.Order(last: null)).Select(silo => $"{silo.Host}:{silo.Port}"));

    /// <inheritdoc cref="SiloAddressBook.Order"/>
    public Uri[] Order(Uri? last) => _book.Order(last);

    /// <inheritdoc cref="SiloAddressBook.Others"/>
    public Uri[] Others(Uri current) => _book.Others(current);

    public Uri AddressOf(string master) => new($"{(_tls is null ? "http" : "https")}://{master}/");

    public void Learn(string clusterId, IEnumerable<Uri> members)
    {
        _clusterId ??= clusterId;
        _book.Learn(members);
    }

    /// <summary>A silo of another cluster would not know the agent's ID, and could make it end its tasks.</summary>
    /// <exception cref="LinkRefusedException">The cluster is not the first one that the agent has reached.</exception>
    public void CheckCluster(string clusterId)
    {
        if (_clusterId is not null && _clusterId != clusterId)
        {
            var reason = $"it belongs to cluster {clusterId}, and not to {_clusterId}; restart the agent to join that one";
            throw new LinkRefusedException(reason, HttpStatusCode.Forbidden, isExplained: true);
        }
    }

    /// <summary>Reads the silos from ZooKeeper, if <c>--master</c> names it.</summary>
    /// <exception cref="MasterUnreachableException">ZooKeeper does not answer, or names no master.</exception>
    public async Task LookUp(CancellationToken cancel)
    {
        var isRecent = _lookedUpAt is { } last && _time.GetElapsedTime(last) < LookupInterval;
        if (_locator.Listed.Count > 0 || isRecent)
        {
            return;
        }

        _lookedUpAt = _time.GetTimestamp();
        _book.Configured = await _locator.Resolve(cancel);
    }

    /// <summary>Opens a link that is not logged in yet.</summary>
    public async Task<SiloLink> Open(Uri silo, CancellationToken cancel)
    {
        using var timeout = new CancellationTokenSource(AttemptTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
        LinkChannel? channel = null;
        try
        {
            var socket = await LinkConnector.Connect(silo, _tls, _time, either.Token, Validate);
            channel = new LinkChannel(new LinkSocket(socket, _time), _serializer, _time);
            var link = new SiloLink(silo, channel, _receivers, _changed);
            await link.Start(either.Token);
            CheckCluster(link.Roster.ClusterId);
            channel = null;
            return link;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new TimeoutException($"{silo.Authority} gave no link within {AttemptTimeout.TotalSeconds:0} s");
        }
        finally
        {
            channel?.Close("it did not open");
        }
    }
}
