using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;
using MesosOrleans.Routing;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Npgsql;
using Xunit;

namespace MesosOrleans.Tests.Unit.Routes;

/// <summary>Real servers and clients behave behind the router as they do without it.</summary>
public sealed class RealServerTests(SharedRouter router) : IClassFixture<SharedRouter>, IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly int _direct = FreePorts.Next();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Nginx_gives_the_same_answers()
    {
        _folder.File("big", Convert.ToHexString(RandomNumberGenerator.GetBytes(200_000)));
        var temporary = ((string[])["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]).Select(kind => $"{kind}_temp_path {kind};");
        var configuration = _folder.File("nginx.conf", $$"""
            daemon off; master_process off; pid pid; error_log stderr; events {}
            http { access_log off; gzip on; gzip_types *; client_max_body_size 1k; {{string.Join(' ', temporary)}}
              server { listen 127.0.0.1:{{_direct}}; root .; location /uri { return 200 $request_uri; } location /none { return 204; } } }
            """);
        await using var nginx = await Start("/usr/sbin/nginx", "-e", "stderr", "-p", _folder.Path, "-c", configuration);
        var routed = await router.Publish(SharedRouter.Route(RouteProtocol.Http), _direct);
        string[] requests =
        [
            Wire.Get("/big"), Wire.Get("/big", "Range: bytes=5-9"), Wire.Get("/big", "Accept-Encoding: gzip"), Wire.Get("/missing"),
            Wire.Get("/uri/a%2Fb//c%2B?x=%20;y"), "GET /uri HTTP/1.0\r\n\r\n", Wire.Get("/uri", $"Cookie: {new string('c', 9000)}"),
            "POST /big HTTP/1.1\r\nHost: a\r\nContent-Length: 5000000\r\n\r\nstart",
            "PUT /big HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 5000000\r\n\r\n",
        ];

        foreach (var request in requests) Assert.Equal(await Describe(_direct, request), await Describe(routed, request));
    }

    [Fact]
    public async Task UWSGI_which_closes_after_each_answer_loses_no_request_of_any_method()
    {
        var application = _folder.File("app.py", """
            def application(environment, start):
                body = environment["wsgi.input"].read() or b"empty"
                start("200 OK", [("Content-Length", str(len(body)))])
                return [body]
            """);
        await using var uwsgi = await Start("uwsgi_python3", "--http-socket", $"127.0.0.1:{_direct}", "--wsgi-file", application);
        var url = $"http://127.0.0.1:{await router.Publish(SharedRouter.Route(RouteProtocol.Http), _direct)}/";
        using var http = new HttpClient();

        await Parallel.ForAsync(0, 600, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (i, cancel) =>
        {
            using var answer = i % 2 == 0 ? await http.GetAsync(url, cancel) : await http.PostAsync(url, new StringContent($"{i}"), cancel);
            Assert.Equal(i % 2 == 0 ? "empty" : $"{i}", await answer.Content.ReadAsStringAsync(cancel));
        });
    }

    [Fact]
    public async Task Ten_default_clients_of_socket_io_connect_to_two_copies()
    {
        var modules = $"{Repository.Root}/artifacts/socket.io/node_modules";
        var second = FreePorts.Next();
        var server = $$"""
            for (const port of [{{second}}, {{_direct}}]) {
                const io = require('{{modules}}/socket.io')(require('http').createServer().listen(port, '127.0.0.1'));
                io.on('connection', client => client.on('ask', answer => answer('served')));
            }
            """;
        await using var node = await Start("node", "-e", server);
        var port = await router.Publish(SharedRouter.Route(RouteProtocol.Http) with { IsSticky = true }, _direct, second);
        var clients = $$"""
            const ask = () => new Promise((done, fail) => {
                const client = require('{{modules}}/socket.io-client')('http://127.0.0.1:{{port}}', { forceNew: true });
                client.on('connect_error', fail).on('disconnect', fail);
                client.io.on('open', () => client.io.engine.on('upgrade', () => client.emit('ask', done)));
            });
            Promise.all(Array.from({ length: 10 }, ask)).then(all => { console.log(all.length, all[0]); process.exit(0); });
            """;

        Assert.Equal("10 served", await Run("node", "-e", clients));

        // A browser opens its WebSocket over HTTP/2 once it has such a connection.
        using var socket = new ClientWebSocket();
        socket.Options.HttpVersion = HttpVersion.Version20;
        socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        using var invoker = new HttpMessageInvoker(new SocketsHttpHandler());
        await socket.ConnectAsync(new($"ws://127.0.0.1:{port}/socket.io/?EIO=4&transport=websocket"), invoker, default);
        var greeting = new byte[200];
        await socket.ReceiveAsync(greeting, default);
        Assert.StartsWith("0{\"sid\"", Encoding.ASCII.GetString(greeting), StringComparison.Ordinal);
    }

    [Fact]
    public async Task GRPC_keeps_its_streams_metadata_and_errors()
    {
        const string Server = """
            import concurrent.futures, grpc, sys
            def chat(requests, context):
                context.send_initial_metadata([("early", "1")])
                context.set_trailing_metadata([("late-bin", b"\0\xff")])
                yield from requests
            def fail(request, context):
                context.abort(grpc.StatusCode.NOT_FOUND, "kein Café")
            methods = {"Chat": grpc.stream_stream_rpc_method_handler(chat), "Fail": grpc.unary_unary_rpc_method_handler(fail)}
            server = grpc.server(concurrent.futures.ThreadPoolExecutor(4), [grpc.method_handlers_generic_handler("t", methods)])
            server.add_insecure_port("127.0.0.1:" + sys.argv[1])
            server.start()
            server.wait_for_termination()
            """;
        const string Client = """
            import grpc, queue, sys
            channel, outbox = grpc.insecure_channel("127.0.0.1:" + sys.argv[1], [("grpc.enable_http_proxy", 0)]), queue.Queue()
            chat = channel.stream_stream("/t/Chat")(iter(outbox.get, None), timeout=60)
            print(dict(chat.initial_metadata())["early"])
            for size in (1, 0, 3000000):
                outbox.put(bytes(size))
                print(len(next(chat)))
            outbox.put(None)
            print(list(chat), chat.code(), dict(chat.trailing_metadata())["late-bin"])
            error = channel.unary_unary("/t/Fail").future(b"", timeout=60).exception()
            print(error.code(), ascii(error.details()))
            """;
        await using var server = await Start("/usr/bin/python3", "-c", Server, $"{_direct}");
        var routed = await router.Publish(SharedRouter.Route(RouteProtocol.Http2), _direct);

        Assert.Equal(await Run("/usr/bin/python3", "-c", Client, $"{_direct}"), await Run("/usr/bin/python3", "-c", Client, $"{routed}"));
    }

    [Fact]
    public async Task PostgreSQL_takes_a_COPY_that_waits_for_a_lock_and_says_why_it_ends_a_session()
    {
        await using var postgres = await PostgresServer.Start();
        await postgres.Execute("""
            CREATE TABLE t (v text);
            CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_lock(1); RETURN NULL; END';
            CREATE TRIGGER hold BEFORE INSERT ON t EXECUTE FUNCTION hold();
            """);
        var port = await router.Publish(SharedRouter.Route(RouteProtocol.Tcp), postgres.Port);
        await using var routed = new NpgsqlConnection($"{postgres.ConnectionString()};Port={port};Pooling=false");
        await using var holder = new NpgsqlConnection($"{postgres.ConnectionString()};Pooling=false");
        await Task.WhenAll(routed.OpenAsync(), holder.OpenAsync());
        await Scalar(holder, "SELECT pg_advisory_lock(1)");

        var copying = Task.Run(async () =>
        {
            await using var rows = await routed.BeginTextImportAsync("COPY t FROM STDIN");
            for (var i = 0; i < 200; i++) await rows.WriteLineAsync(new string('x', 100_000));
        });
        await Eventually.Holds("the server reads no more", async () =>
            await Scalar(holder, "SELECT 1 FROM pg_locks WHERE NOT granted") is 1);
        await Scalar(holder, "SELECT pg_advisory_unlock(1)");
        await copying;

        Assert.Equal(200L, await Scalar(holder, "SELECT count(*) FROM t"));
        var end = await Assert.ThrowsAsync<PostgresException>(() => Scalar(routed, "SELECT pg_terminate_backend(pg_backend_pid())"));
        Assert.Equal(PostgresErrorCodes.AdminShutdown, end.SqlState);
    }

    private static async Task<object?> Scalar(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync();
    }

    private static async Task<string> Describe(int port, string request)
    {
        var (head, body) = await Wire.Ask(port, request);
        var fields = head.Fields.Where(field => field.Name is not ("Date" or "Connection")).Select(field => $"{field}").Order();
        return $"{head.StartLine} {string.Join(' ', fields)} {body}";
    }

    private static async Task<string> Run(params string[] command)
    {
        await using var program = TestProgram.StartCommand(command);
        Assert.True(await program.Exit() == 0, program.Output);
        return program.Printed;
    }

    private async Task<TestProgram> Start(params string[] command)
    {
        var server = TestProgram.StartCommand(command);
        await Eventually.Holds($"{command[0]} listens", async () =>
        {
            Assert.False(server.HasExited, server.Output);
            using var probe = new TcpClient();
            return await Record.ExceptionAsync(() => probe.ConnectAsync(IPAddress.Loopback, _direct)) is null;
        });
        return server;
    }
}
