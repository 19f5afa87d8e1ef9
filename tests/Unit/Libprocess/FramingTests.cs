using System.Buffers;
using System.Net;
using System.Net.Sockets;
using System.Text;
using MesosOrleans.Libprocess;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.Libprocess;

public sealed class FramingTests
{
    private const string Head = "POST /master/Name HTTP/1.1\r\nLibprocess-From: a@127.0.0.1:1\r\n";
    private const string Chunked = Head + "Transfer-Encoding: chunked\r\n\r\n";
    private const int Megabyte = 1 << 20;

    private readonly ByteBudget _budget = new(4 * Megabyte, 6 * Megabyte);

    [Theory]
    [InlineData("", "\r\n"), InlineData("0123456789", "Transfer-Encoding: chunked\r\n\r\na\r\n0123456789\r\n0\r\n\r\n")]
    public void A_message_is_framed_as_libprocess_frames_it(string body, string end) => Assert.Equal(
        "POST /b/N HTTP/1.1\r\nUser-Agent: libprocess/a@127.0.0.1:1\r\nLibprocess-From: a@127.0.0.1:1\r\n"
            + "Connection: Keep-Alive\r\nHost: \r\n" + end,
        Encoding.Latin1.GetString(new Message(Pid.Parse("a@127.0.0.1:1"), "b", "N", Encoding.Latin1.GetBytes(body)).Encode()));

    [Fact]
    public void Long_heads_chunk_extensions_and_trailers_are_read()
    {
        var input = $"{Head}X: {new string('x', 70_000)}\r\nTransfer-Encoding: chunked\r\n\r\n1;a=b\r\n1\r\n0\r\nA: b\r\n\r\n";
        Assert.Equal(["a@127.0.0.1:1 Name 31"], Parse(Encoding.Latin1.GetBytes(input), size: 10_000, maxBody: 4));
    }

    [Theory, InlineData(1), InlineData(97), InlineData(Megabyte)]
    public void The_captures_parse_in_pieces_of_any_size(int size)
    {
        CapturedMessage[] captured = [.. CapturedMessage.Read()];

        Assert.Contains(captured, message => message.Name == "PONG");
        Assert.Equal(
            captured.Select(message => $"{message.From} {message.Name} {Convert.ToHexString(message.Body)}"),
            Parse([.. captured.SelectMany(message => message.Wire)], size, Megabyte));
    }

    [Theory]
    [InlineData(Head + "content-length: 5\r\n\r\n12345"), InlineData(Chunked + "3\r\n123\r\n2\r\n45\r\n0\r\n\r\n")]
    public void A_body_over_the_limit_is_skipped_and_the_next_message_is_read(string large) =>
        Assert.Equal(["TooLarge", "a@127.0.0.1:1 Name 31323334"], Parse($"{large}{Chunked}1\r\n1\r\n3\r\n234\r\n0\r\n\r\n"));

    [Theory]
    [InlineData("G"), InlineData("PUT /"), InlineData("POST /api/v1 HTTP/1.1\r\nUser-Agent: curl\r\n\r\n")]
    [InlineData(Head + "Origin: http://page.example\r\n\r\n")]
    public void Other_requests_are_left_to_the_HTTP_server(string input) => Assert.Equal(["OtherProtocol"], Parse(input));

    [Theory]
    [InlineData(Head + "Content-Length: -1\r\n\r\n"), InlineData(Head + "Content-Length: 1\r\nContent-Length: 2\r\n\r\n")]
    [InlineData(Head + "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n")]
    [InlineData(Chunked + "ffffffffffffffff\r\n"), InlineData(Chunked + "1\r\nab\r\n")]
    [InlineData("POST /master/a%0Ab HTTP/1.1\r\nLibprocess-From: a@127.0.0.1:1\r\n\r\n")]
    public void Broken_framing_is_refused(string input) => Assert.Throws<InvalidDataException>(() => Parse(input));

    [Theory]
    [InlineData(""), InlineData("@0.0.0.0:0"), InlineData("a@1:1"), InlineData("a@host:1"), InlineData("a@127.0.0.1:65536")]
    [InlineData("a b@127.0.0.1:1"), InlineData("admin/x?@127.0.0.1:1"), InlineData("a@::ffff:127.0.0.1:1")]
    public void A_PID_is_one_path_segment_at_an_IPv4_address(string text) => Assert.Null(Pid.ParseOrNull(text));

    [Theory]
    [InlineData("192.0.2.1", "192.0.2.1", true), InlineData("192.0.2.1", "192.0.2.2", false), InlineData("192.0.2.1", "127.0.0.1", false)]
    [InlineData("192.0.2.1", "198.51.100.7", true), InlineData("127.0.0.1", "192.0.2.9", true), InlineData("127.0.0.1", "192.0.2.1", false)]
    public void A_sender_may_name_only_its_own_machine_or_a_listed_network(string source, string named, bool isAllowed)
    {
        var policy = new ReplyPolicy([IPNetwork.Parse("198.51.100.0/24")], new(new HashSet<IPAddress> { IPAddress.Parse("192.0.2.9") }));

        Assert.Equal(isAllowed, policy.Allows(IPAddress.Parse(source), IPAddress.Parse(named)));
    }

    [Fact]
    public void An_address_that_has_spent_its_budget_leaves_room_for_others()
    {
        Assert.True(_budget.TryResize(IPAddress.Loopback, 0, 4 * Megabyte));
        Assert.False(_budget.TryResize(IPAddress.Loopback, 0, Megabyte));
        Assert.True(_budget.TryResize(IPAddress.Loopback, 0, 1000));
        Assert.True(_budget.TryResize(IPAddress.Any, 0, 2 * Megabyte));
        Assert.False(_budget.TryResize(IPAddress.Any, 0, Megabyte));
    }

    [Fact]
    public async Task A_link_to_a_peer_that_does_not_read_breaks_and_returns_its_memory()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        using var link = LinkTo(listener);

        for (var i = 0; i < 200 && !link.Closed.IsCompleted; i++)
        {
            link.Send(new Message(Pid.Parse("a@127.0.0.1:1"), "b", "Name", new byte[Megabyte]));
        }

        Assert.Equal("the peer does not read its messages", await link.Closed);
        await link.Finished;
        Assert.True(_budget.TryResize(IPAddress.Loopback, 0, 4 * Megabyte));
    }

    [Fact]
    public async Task A_disposed_link_sends_its_queue_and_ignores_responses()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        var link = LinkTo(listener);
        link.Send(new Message(Pid.Parse("a@127.0.0.1:1"), "b", "First", "1"u8.ToArray()));
        link.Send(new Message(Pid.Parse("a@127.0.0.1:1"), "b", "Second", default));
        link.Dispose();

        using var peer = await listener.AcceptTcpClientAsync();
        await peer.GetStream().WriteAsync("HTTP/1.1 202 Accepted\r\n\r\n"u8.ToArray());

        Assert.Equal(["a@127.0.0.1:1 First 31", "a@127.0.0.1:1 Second "], Parse(await new StreamReader(peer.GetStream()).ReadToEndAsync()));
        Assert.Null(await link.Closed);
    }

    private Link LinkTo(TcpListener listener)
    {
        listener.Start();
        return new Link((IPEndPoint)listener.LocalEndpoint, new Connector(), _budget, TimeProvider.System);
    }

    private List<string> Parse(string input) => Parse(Encoding.Latin1.GetBytes(input), size: 1, maxBody: 4);

    private List<string> Parse(byte[] input, int size, int maxBody)
    {
        using var parser = new MessageParser(maxBody, _budget, IPAddress.Loopback);
        var (results, rest) = (new List<string>(), ReadOnlySequence<byte>.Empty);
        foreach (var piece in input.Chunk(size))
        {
            rest = new([.. rest.ToArray(), .. piece]);
            while (results is not [.., "OtherProtocol"] && parser.Read(ref rest) is not ParseResult.NeedMore and var result)
            {
                var body = Convert.ToHexString(parser.Body.Span);
                results.Add(result is ParseResult.Message ? $"{parser.Head!.From} {parser.Head.Name} {body}" : $"{result}");
            }
        }

        return results;
    }
}
