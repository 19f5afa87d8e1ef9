using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Links;
using MesosOrleans.Tests.Support;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Links;

/// <summary>Both ends of a link, over a real socket.</summary>
public sealed class LinkChannelTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);
    private static readonly LinkMethod<string, string> Echo = new(1, "an echo", Timeout);
    private static readonly LinkMethod<string, string> Hang = new(2, "a slow call", Timeout);
    private static readonly LinkMethod<string, string> Deny = new(3, "a denied call", Timeout);

    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource<string> _released = new();
    private readonly WebSocket _raw;
    private readonly LinkChannel _near;
    private readonly LinkChannel _far;
    private long _held;
    private long _heldMax = long.MaxValue;

    public LinkChannelTests()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        client.Connect(listener.LocalEndpoint);
        _raw = WebSocketOf(client, isServer: false);
        _near = new(new(_raw, _time), TravellingTypes.Serializer, _time);
        var accepted = new LinkSocket(WebSocketOf(listener.AcceptSocket(), isServer: true), _time) { TryHold = Hold };
        _far = new(accepted, TravellingTypes.Serializer, _time);
        var routes = new LinkRoutes<LinkChannelTests>()
            .On(Echo, (_, text) => Task.FromResult(text))
            .On(Hang, (test, _) => test._released.Task)
            .On(Deny, (_, text) => throw new NotAuthorizedException(text));
        _ = _far.Run(routes, this);
        _ = _near.Run(new LinkRoutes<LinkChannelTests>(), this);
    }

    [Theory]
    [InlineData(0), InlineData(247), InlineData(248), InlineData(4096), InlineData(65_526), InlineData(3_000_000)]
    public async Task A_frame_of_any_size_arrives_whole_and_its_buffer_is_given_back(int length)
    {
        var text = string.Concat(Enumerable.Range(0, length).Select(i => (char)('a' + (i % 23))));

        Assert.Equal(text, await _near.Call(Echo, text));
        await Eventually.Holds("nothing is held", () => Interlocked.Read(ref _held) == 0);
    }

    [Fact]
    public async Task A_slow_call_holds_up_no_other_and_ends_at_its_timeout()
    {
        var slow = _near.Call(Hang, "");

        Assert.Equal("next", await _near.Call(Echo, "next"));
        _time.Advance(Timeout);

        Assert.Equal("a slow call got no answer within 10 s", (await Assert.ThrowsAsync<TimeoutException>(() => slow)).Message);
        _released.SetResult("late");
        Assert.Equal("after", await _near.Call(Echo, "after"));
    }

    [Fact]
    public async Task A_refusal_keeps_its_type_and_an_unknown_call_leaves_the_link_open()
    {
        var denied = await Assert.ThrowsAsync<NotAuthorizedException>(() => _near.Call(Deny, "not yours"));
        var unknown = await Assert.ThrowsAsync<LinkException>(() => _near.Call(new LinkMethod<string, string>(99, "news", Timeout), ""));
        await _near.Notify(new LinkNotice<string>(98), "news");

        Assert.Equal("not yours", denied.Message);
        Assert.Equal("this release does not know call 99", unknown.Message);
        Assert.Equal("still", await _near.Call(Echo, "still"));
    }

    [Fact]
    public async Task Closing_either_end_fails_the_calls_that_wait_and_all_later_ones()
    {
        var waiting = _near.Call(Hang, "");

        _far.Close("it is over");

        await Assert.ThrowsAsync<LinkException>(() => waiting);
        await Assert.ThrowsAsync<LinkException>(() => _near.Call(Echo, ""));
        Assert.Equal("it is over", _far.CloseReason);
    }

    [Fact]
    public async Task Calls_beyond_the_limit_are_refused_until_others_have_ended()
    {
        var open = Enumerable.Range(0, LinkChannel.OpenCallsMax).Select(_ => _near.Call(Hang, "")).ToList();

        var refused = await Assert.ThrowsAsync<LinkException>(() => _near.Call(Echo, ""));
        _released.SetResult("done");
        await Task.WhenAll(open);

        Assert.Equal("the link already has 256 open calls", refused.Message);
        Assert.Equal("again", await _near.Call(Echo, "again"));
    }

    [Fact]
    public async Task While_a_large_call_is_open_only_small_ones_are_taken()
    {
        var large = _near.Call(Hang, new string('x', 9 << 20));

        var refused = await Assert.ThrowsAsync<LinkException>(() => _near.Call(Echo, new string('x', 100_000)));

        Assert.Equal("the link's open calls already hold 8 MiB", refused.Message);
        Assert.Equal("small", await _near.Call(Echo, "small"));
        _released.SetResult("done");
        Assert.Equal("done", await large);
    }

    [Fact]
    public async Task A_frame_beyond_the_shared_memory_closes_its_link_and_frees_its_part()
    {
        _heldMax = 100_000;

        await Assert.ThrowsAsync<LinkException>(() => _near.Call(Echo, new string('x', 1_000_000)));

        Assert.Contains("share of the memory", _far.CloseReason, StringComparison.Ordinal);
        await Eventually.Holds("nothing is held", () => Interlocked.Read(ref _held) == 0);
    }

    [Fact]
    public async Task A_message_that_is_no_frame_closes_the_link()
    {
        await _raw.SendAsync("hi"u8.ToArray(), WebSocketMessageType.Text, endOfMessage: true, TestContext.Current.CancellationToken);

        await Eventually.Holds("the link is closed", () => _far.CloseReason is not null);
        Assert.Equal("a message of 2 bytes is too short for a frame", _far.CloseReason);
    }

    [Fact]
    public async Task Half_a_frame_counts_as_a_sign_of_life_and_as_incomplete()
    {
        _time.Advance(Timeout);

        await _raw.SendAsync(new byte[3], WebSocketMessageType.Binary, endOfMessage: false, TestContext.Current.CancellationToken);

        await Eventually.Holds("the bytes are heard", () => _far.Socket.SinceHeard == TimeSpan.Zero);
        await Eventually.Holds("the frame is incomplete", () =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return _far.Socket.IncompleteFor > TimeSpan.Zero;
        });
    }

    public void Dispose()
    {
        _near.Close("the test ends");
        _far.Close("the test ends");
        _raw.Dispose();
    }

    private static WebSocket WebSocketOf(Socket socket, bool isServer) =>
        WebSocket.CreateFromStream(new NetworkStream(socket, ownsSocket: true), new WebSocketCreationOptions { IsServer = isServer });

    private bool Hold(long before, long now) => Interlocked.Add(ref _held, now - before) <= _heldMax;
}
