using System.Net;
using System.Net.Sockets;
using System.Text;

// A web server to run as a service: HelloService GREETING. The service scheduler gives each copy its address in HOST and PORT0.
if (args is not [var greeting] || Variable("HOST") is not { } host || !ushort.TryParse(Variable("PORT0"), out var port))
{
    Console.Error.WriteLine("usage: HOST=127.0.0.1 PORT0=8080 HelloService GREETING");
    return 2;
}

var page = $"{greeting} from {Variable("MESOS_TASK_ID") ?? host}\n";
var answer = Encoding.UTF8.GetBytes(
    "HTTP/1.1 200 OK\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n"
    + $"Content-Length: {Encoding.UTF8.GetByteCount(page)}\r\n\r\n{page}");

// HttpListener.Start throws on Linux if a client connects while it runs, and a health check may do just that.
var addresses = await Dns.GetHostAddressesAsync(host);
using var listener = new TcpListener(addresses.MinBy(address => address.AddressFamily)!, port);
listener.Start();
Console.WriteLine($"listening on http://{host}:{port}/");
while (true)
{
    _ = Serve(await listener.AcceptTcpClientAsync());
}

async Task Serve(TcpClient client)
{
    using (client)
    {
        using var request = new StreamReader(client.GetStream());
        while (await request.ReadLineAsync() is { Length: > 0 })
        {
            // Every request gets the same page, so its head is only read to its end.
        }

        await client.GetStream().WriteAsync(answer);
    }
}

static string? Variable(string name) => Environment.GetEnvironmentVariable(name);
