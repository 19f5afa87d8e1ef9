using System.Net;
using System.Text;

// A web server to run as a service: HelloService GREETING. The service scheduler gives each copy its address in HOST and PORT0.
if (args is not [var greeting] || Variable("HOST") is not { } host || Variable("PORT0") is not { } port)
{
    Console.Error.WriteLine("usage: HOST=127.0.0.1 PORT0=8080 HelloService GREETING");
    return 2;
}

var page = Encoding.UTF8.GetBytes($"{greeting} from {Variable("MESOS_TASK_ID") ?? host}\n");
using var listener = new HttpListener { Prefixes = { $"http://{host}:{port}/" }, IgnoreWriteExceptions = true };
listener.Start();
Console.WriteLine($"listening on http://{host}:{port}/");
while (true)
{
    var response = (await listener.GetContextAsync()).Response;
    response.ContentType = "text/plain; charset=utf-8";
    response.Close(page, willBlock: true);
}

static string? Variable(string name) => Environment.GetEnvironmentVariable(name);
