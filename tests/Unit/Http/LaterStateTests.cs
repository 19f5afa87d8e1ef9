using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Http.Later;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Unit.Http;

public sealed class LaterStateTests
{
    /// <summary>Tools that give names to services read these.</summary>
    [Fact]
    public void A_task_shows_its_labels_and_how_it_is_found()
    {
        Assert.Contains(
            """
            "labels":[{"key":"tier","value":"front"},{"key":"alone"}],"discovery":{"visibility":"EXTERNAL","name":"web","ports":{"ports":[{"number":80,"protocol":"tcp"}]}},
            """.Trim(),
            Written(new TaskInfo
            {
                Name = "t",
                TaskId = new TaskId("t"),
                SlaveId = new SlaveId("S"),
                Resources = Resources.Empty,
                Labels = [new Label("tier", "front"), new Label("alone", null)],
                Discovery = new DiscoveryInfo(DiscoveryVisibility.External) { Name = "web", Ports = [new DiscoveryPort(80) { Protocol = "tcp" }] },
            }),
            StringComparison.Ordinal);
    }

    /// <summary>Tools that give names to tasks read the address.</summary>
    [Fact]
    public void A_status_shows_where_the_task_runs() => Assert.Contains(
        """
        "container_status":{"container_id":{"value":"c-1"},"network_infos":[{"ip_addresses":[{"protocol":"IPv4","ip_address":"10.0.0.1"}]}],"executor_pid":17}}]}
        """.Trim(),
        Written(AClusterView.Task("F", "t", TaskState.Running)),
        StringComparison.Ordinal);

    [Fact]
    public void A_task_shows_its_container_user_limits_and_health_check_but_no_secret()
    {
        var secret = new Secret { Type = SecretType.Value, Value = new SecretValue([.. "hidden"u8]) };
        var variable = new EnvironmentVariable("TOKEN", "") { Type = EnvironmentVariableType.Secret, Secret = secret };
        var text = Written(new TaskInfo
        {
            Name = "t",
            TaskId = new TaskId("t"),
            SlaveId = new SlaveId("S"),
            Resources = Resources.Empty,
            Command = new CommandInfo { Value = "serve", User = "web" },
            Container = new ContainerInfo { Type = ContainerType.Docker, Docker = new DockerInfo { Image = "debian" } },
            HealthCheck = new HealthCheck { Command = new CommandInfo { Value = "probe", Environment = [variable] } },
            Limits = [new("cpus", new(double.PositiveInfinity)), new("mem", new(64))],
        });

        var task = JsonNode.Parse(text)!;
        Assert.Equal("web", (string?)task["user"]);
        Assert.Equal("debian", (string?)task["container"]!["docker"]!["image"]);
        Assert.Equal("probe", (string?)task["health_check"]!["command"]!["value"]);
        Assert.Equal("""{"cpus":"Infinity","mem":64}""", task["limits"]!.ToJsonString());
        Assert.DoesNotContain(Convert.ToBase64String("hidden"u8), text, StringComparison.Ordinal);
    }

    private static string Written(TaskInfo task) => Written(TaskSummary.Of(new FrameworkId("F"), task));

    private static string Written(TaskSummary task)
    {
        using var stream = new MemoryStream();
        using (var json = new Utf8JsonWriter(stream))
        {
            LaterState.WriteTask(json, task);
        }

        return Encoding.UTF8.GetString(stream.ToArray());
    }
}
