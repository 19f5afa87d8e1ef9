using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Connection;
using MesosOrleans.Flags;

namespace MesosOrleans.Bench;

/// <summary>The time from an exec request to the first byte of output. Three agents and Docker's own API are asked in turns.</summary>
internal static class ExecBench
{
    private const int WarmUp = 3;

    private static readonly string[] Words = ["/bin/sh", "-c", "echo x"];

    private static readonly Flag<int> Count = Flag.Integer("count", 100, "Number of commands of each kind.", min: 1).FromCommandLineOnly();

    public static readonly FlagSet Set = new("mesos bench exec", "Compares exec's time to first byte with Docker's. Needs root.", [Count]);

    public static async Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        await using var docker = await ContainerBackend.Start("docker", cancel);
        await using var runc = await ContainerBackend.Start("runc", cancel);
        await using var silo = await BenchProgram.Silo();
        await using var connection = await MasterConnection.Connect(silo.Master, cancel: cancel);
        await using var plainTask = await IdleTasks.Start(silo, connection, null, 1, [], cancel);
        await using var runcTask = await IdleTasks.Start(silo, connection, runc, 1, [], cancel);
        await using var dockerTask = await IdleTasks.Start(silo, connection, docker, 1, [], cancel);
        using var engine = EngineClient(docker.Socket);
        (string Name, Func<Task<HttpResponseMessage>> Start, Percentiles Times)[] kinds =
        [
            ("engine", () => AskEngine(engine, dockerTask.Container, cancel), new()),
            ("plain", () => AskAgent(plainTask, cancel), new()),
            ("runc", () => AskAgent(runcTask, cancel), new()),
            ("docker", () => AskAgent(dockerTask, cancel), new()),
        ];
        for (var round = -WarmUp; round < flags.Get(Count); round++)
        {
            foreach (var (_, start, times) in kinds)
            {
                var begin = Stopwatch.GetTimestamp();
                using var response = await start();
                var output = await response.Content.ReadAsStreamAsync(cancel);
                await output.ReadExactlyAsync(new byte[1], cancel);
                if (round >= 0) times.Add(Stopwatch.GetElapsedTime(begin).TotalMilliseconds);
                using var reader = new StreamReader(output);

                // The agent's JSON has the output in Base64.
                var rest = await reader.ReadToEndAsync(cancel);
                if (rest is not [.., 'x', '\n'] && !rest.Contains("eAo=", StringComparison.Ordinal))
                    throw new InvalidOperationException($"the command failed: {rest}");
            }
        }

        var result = new JsonObject { ["bench"] = "exec", ["count"] = flags.Get(Count) };
        foreach (var (name, _, times) in kinds) result[name + "_p50_ms"] = times.At(0.5);
        foreach (var (name, _, times) in kinds[1..]) result[name + "_ratio"] = Math.Round(times.At(0.5) / kinds[0].Times.At(0.5), 3);
        return result;
    }

    private static Task<HttpResponseMessage> AskAgent(IdleTasks task, CancellationToken cancel)
    {
        var session = new
        {
            container_id = new { value = Guid.NewGuid(), parent = new { value = task.Container } },
            command = new { shell = false, value = Words[0], arguments = Words },
        };
        var call = new { type = "LAUNCH_NESTED_CONTAINER_SESSION", launch_nested_container_session = session };
        return Post(task.Http, "/api/v1", call, cancel);
    }

    private static async Task<HttpResponseMessage> AskEngine(HttpClient engine, string container, CancellationToken cancel)
    {
        var exec = new { AttachStdout = true, AttachStderr = true, Cmd = Words };
        using var created = await Post(engine, $"/containers/mesos-{container}/exec", exec, cancel);
        var id = JsonNode.Parse(await created.Content.ReadAsStringAsync(cancel))!["Id"];
        return await Post(engine, $"/exec/{id}/start", new { }, cancel);
    }

    private static async Task<HttpResponseMessage> Post(HttpClient http, string path, object body, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path);
        request.Content = new StringContent(JsonSerializer.Serialize(body), null, "application/json");
        return (await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel)).EnsureSuccessStatusCode();
    }

    private static HttpClient EngineClient(string path) => new(new SocketsHttpHandler
    {
        UseProxy = false,
        ConnectCallback = async (_, cancel) =>
        {
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancel);
            return new NetworkStream(socket, ownsSocket: true);
        },
    })
    { BaseAddress = new Uri("http://docker") };
}
