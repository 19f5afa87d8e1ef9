using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Exec;

/// <summary>Also covers what is the same for all containers. The JSON calls are those of Mesos's own <c>task exec</c>.</summary>
public sealed class PlainExecTests(PlainExecCluster cluster) : ExecContract(cluster), IClassFixture<PlainExecCluster>
{
    private readonly object _id = new { value = Guid.NewGuid(), parent = new { value = cluster.IdleContainer } };

    [Fact]
    public async Task A_principal_that_may_not_launch_the_task_may_not_exec()
    {
        var answer = await Mesos.Run(
            "exec", $"--master={Cluster.Master}", $"--credential={Cluster.Folder}/bob.secret", "idle", "--", "touch", "by-bob");

        Assert.Equal(1, answer.Code);
        Assert.Contains("Principal bob is refused: --acls denies run_tasks for user 'nobody'", answer.Errors, StringComparison.Ordinal);
        Assert.False(File.Exists(Cluster.SandboxOf("idle") + "/by-bob"));
    }

    [Fact]
    public async Task The_JSON_calls_of_a_session_answer_as_in_Mesos()
    {
        using var output = await Open("cat; exit 1");
        Assert.Equal("HEARTBEAT", (string?)(await Next(output))!["control"]!["type"]);
        var resize = new { type = "TTY_INFO", tty_info = new { window_size = new { rows = 1, columns = 1 } } };

        Assert.Equal(HttpStatusCode.Accepted, (await Launch("true")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, await Input());
        Assert.Equal(HttpStatusCode.BadRequest, await Input(new { type = "CONTROL", control = resize }));
        using var second = await ReaderOf(await Call("ATTACH_CONTAINER_OUTPUT"));
        Assert.Equal(HttpStatusCode.OK, await Input(Stdin("hello"), Stdin("")));

        Assert.Equal(("hello", "hello"), (await Rest(output), await Rest(second)));
        Assert.Equal(256, await Wait());
        Assert.Equal(HttpStatusCode.OK, (await Call("REMOVE_CONTAINER")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await Call("WAIT_CONTAINER")).StatusCode);
    }

    [Fact]
    public async Task A_reader_that_stops_blocks_the_command_which_can_still_be_killed()
    {
        var mark = TaskProcesses.Mark();
        using var output = await Open($"exec yes {mark}");
        var (written, unchanged) = (0L, 0);

        await Eventually.Holds("the command has stopped writing", () =>
        {
            var now = TaskProcesses.With(mark).SelectMany(pid => File.ReadLines($"/proc/{pid}/io"))
                .Where(line => line.StartsWith("wchar:", StringComparison.Ordinal))
                .Sum(line => long.Parse(line[6..], CultureInfo.InvariantCulture));
            (written, unchanged) = (now, now == written ? unchanged + 1 : 0);
            Assert.InRange(written, 0, 128 << 20);
            return written > 64 << 10 && unchanged >= 5;
        });

        Assert.Equal(HttpStatusCode.OK, (await Call("KILL_NESTED_CONTAINER")).StatusCode);
        Assert.Equal(9, await Wait());
    }

    [Fact]
    public async Task A_task_of_a_group_has_its_own_directory_and_rotating_logs()
    {
        var offer = await Cluster.Framework.Offer(offer => offer.Resources.Cpus > 10);
        var executor = new ExecutorInfo
        {
            ExecutorId = new("pod"),
            FrameworkId = Cluster.Framework.Scheduler.FrameworkId,
            Type = ExecutorType.Default,
            Command = new CommandInfo { Value = "" },
            Resources = Resources.Parse("cpus:1;mem:64;disk:10"),
        };
        TaskInfo[] tasks = [Cluster.TaskOf("left", "sleep 600"), Cluster.TaskOf("right", $"{AwaitGo}; seq 30000")];
        Cluster.Framework.Scheduler.Accept(
            offer, [.. tasks.Select(task => task with { SlaveId = offer.SlaveId, Executor = executor, Group = tasks[0].TaskId })],
            Filters.None);
        await Cluster.AwaitRunning("right");

        Assert.Equal(new Answer(0, "", ""), await Mesos.Run(Cluster.Cli("exec", "right", "--", "touch", "go")));
        await Cluster.Framework.Reaches("right", TaskState.Finished);

        Assert.Equal(new Answer(0, Numbers, ""), await Mesos.Run(Cluster.Cli("logs", "right")));
        Assert.True(File.Exists(Cluster.SandboxOf("pod") + "/tasks/right/stdout.10"));
    }

    private static object Stdin(string text) => new { type = "DATA", data = new { type = "STDIN", data = Encoding.UTF8.GetBytes(text) } };

    private static string Json(string type, object part) =>
        JsonSerializer.Serialize(new Dictionary<string, object> { ["type"] = type, [type.ToLowerInvariant()] = part });

    private static async Task<StreamReader> ReaderOf(HttpResponseMessage response)
    {
        Assert.Equal("application/recordio", response.EnsureSuccessStatusCode().Content.Headers.ContentType!.MediaType);
        return new StreamReader(await response.Content.ReadAsStreamAsync());
    }

    private static async Task<JsonNode?> Next(StreamReader output)
    {
        if (await output.ReadLineAsync() is not { } length) return null;
        var record = new char[int.Parse(length, CultureInfo.InvariantCulture)];
        await output.ReadBlockAsync(record);
        return JsonNode.Parse(new string(record));
    }

    private static async Task<string> Rest(StreamReader output)
    {
        List<byte> bytes = [];
        while (await Next(output) is { } record) bytes.AddRange(Convert.FromBase64String((string?)record["data"]?["data"] ?? ""));
        return Encoding.UTF8.GetString([.. bytes]);
    }

    private async Task<StreamReader> Open(string script) => await ReaderOf(await Launch(script));

    private Task<HttpResponseMessage> Launch(string script) =>
        Call("LAUNCH_NESTED_CONTAINER_SESSION", new { container_id = _id, command = new { value = script } });

    private async Task<int> Wait() =>
        (int)JsonNode.Parse(await (await Call("WAIT_CONTAINER")).Content.ReadAsStringAsync())!["wait_container"]!["exit_status"]!;

    private async Task<HttpResponseMessage> Call(string type, object? part = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/api/v1");
        request.Content = new StringContent(Json(type, part ?? new { container_id = _id }), null, "application/json");
        if (type is "LAUNCH_NESTED_CONTAINER_SESSION" or "ATTACH_CONTAINER_OUTPUT")
        {
            request.Headers.Add("Accept", "application/recordio");
            request.Headers.Add("Message-Accept", "application/json");
        }

        return await Cluster.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    private async Task<HttpStatusCode> Input(params object[] records)
    {
        var calls = records.Select(object (record) => new { type = "PROCESS_IO", process_io = record })
            .Prepend(new { type = "CONTAINER_ID", container_id = _id }).Select(part => Json("ATTACH_CONTAINER_INPUT", part));
        using var content = new StringContent(string.Concat(calls.Select(call => $"{call.Length}\n{call}")), null, "application/recordio");
        content.Headers.Add("Message-Content-Type", "application/json");
        using var response = await Cluster.Http.PostAsync(new Uri("/api/v1", UriKind.Relative), content);
        return response.StatusCode;
    }
}
