using System.Text;
using System.Text.Json.Nodes;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using MesosOrleans.Wire;
using Xunit;

namespace MesosOrleans.Tests.Unit.Wire;

/// <summary>Sends each field of a Mesos 1.11 task through the codecs and rules. Each feature's own tests check its effect.</summary>
public sealed class TaskFieldsTests
{
    private static readonly ContainerizerPlan Plan = new([ContainerizerPlan.External, ContainerizerPlan.Mesos], HasDefaultImage: false);

    [Theory, InlineData(true), InlineData(false), Trait("Invariant", "10 what is shown is true")]
    public void Every_field_arrives_or_is_refused_or_warned_about_by_name(bool asJson)
    {
        var paths = TaskSchema.Paths().ToList();
        var wrong = paths.Select(path => (Row: path[^1], Outcome: OutcomeOf(path, asJson)))
            .Where(one => one.Outcome != (one.Row.IsReported ? one.Row.Class : "arrives"))
            .Select(one => $"{one.Row.Message}.{one.Row.Name} should be {one.Row.Class}: {one.Outcome}").ToList();

        Assert.Equal(TaskSchema.Messages.Sum(rows => rows.Count()), paths.Count);
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    [Theory]
    [InlineData(""" "container":{"type":"MESOS","hostname":"h"} """, "container.hostname")]
    [InlineData(""" "container":{"type":"MESOS","docker":{"image":"i"}} """, "container.docker")]
    [InlineData(""" "command":{"value":"v","arguments":["a"]} """, "command.arguments")]
    [InlineData(""" "command":{"value":"v","shell":false,"arguments":["a"]} """, "")]
    [InlineData("""
        "command":{"value":"v","shell":false,"arguments":["a"]},
        "container":{"type":"MESOS","mesos":{"image":{"type":"DOCKER","docker":{"name":"i"}}}}
        """, "command.arguments[0]")]
    [InlineData(""" "health_check":{"command":{"user":"u"}} """, "health_check.command.user")]
    [InlineData(""" "executor":{"executor_id":{"value":"e"}},"container":{"type":"MESOS","tty_info":{}} """, "")]
    public void Some_fields_are_ignored_only_in_some_places(string fields, string ignored) =>
        Assert.Equal(ignored, string.Join(' ', IgnoredFields.Of(TaskOf(fields), Plan)));

    [Theory]
    [InlineData("""{"sandbox_path":{"type":"PARENT","path":"p"}}""", "PARENT")]
    [InlineData("""{"sandbox_path":{"path":"../p"}}""", "'../p'")]
    [InlineData("""{"host_path":{"path":"/p","mount_propagation":{"mode":"BIDIRECTIONAL"}}}""", "BIDIRECTIONAL")]
    [InlineData("""{"type":"DOCKER_VOLUME"}""", "without host_path")]
    public void The_agent_refuses_a_volume_that_it_cannot_mount_as_asked(string source, string named)
    {
        var task = TaskOf($$""" "container":{"type":"MESOS","volumes":[{"mode":"RW","container_path":"/c","source":{{source}} }]} """);

        Assert.Null((Plan with { HasVolumes = true }).Choose(null, task.Container, out var refusal));
        Assert.Contains(named, refusal, StringComparison.Ordinal);
    }

    private static TaskInfo TaskOf(string fields) =>
        FromJson($$"""{"name":"n","task_id":{"value":"t"},"agent_id":{"value":"s"},{{fields}} }""");

    private static TaskInfo FromJson(string json) => TaskInfoCodec.Instance.FromJson(Encoding.UTF8.GetBytes(json), Dialect.V1);

    private static string OutcomeOf(SchemaField[] path, bool asJson)
    {
        var sent = TaskSchema.TaskWith(path);
        TaskInfo task;
        try
        {
            task = asJson
                ? FromJson(sent.ToJsonString())
                : TaskInfoCodec.Instance.FromProtobuf(TaskSchema.Protobuf("TaskInfo", sent), Dialect.V1);
        }
        catch (MessageException e)
        {
            return Named("refused", e.Message);
        }

        // Grains and checkpoints use the same serializer.
        var frame = (CheckpointReading.Whole)CheckpointFrame.Read(CheckpointCodecStore.Frame(CheckpointKind.Task, task));
        task = CheckpointCodecStore.Message<TaskInfo>(frame.Payload);
        return RefusalOfMaster(task) is { } invalid ? Named("refused", invalid)
            : !Arrives(task, sent, path) ? "dropped"
            : ContainerSupport.Validate(task.Container) is { } refusal ? Named("refused", refusal)
            : IgnoredFields.Of(task, Plan) is [var warning, ..] ? Named("warned", warning)
            : "arrives";

        string Named(string outcome, string message) =>
            path.Any(step => step.IsReported && message.Contains(step.Name, StringComparison.Ordinal)) ? outcome : message;
    }

    private static string? RefusalOfMaster(TaskInfo task)
    {
        // The samples are incomplete, so the parts that the ledger's checks need are replaced.
        var offer = Resources.Parse("cpus:1");
        var sound = task with { Resources = offer, Command = CommandInfo.None, Executor = null, HealthCheck = null, Check = null };
        var launch = new LaunchRequest(new FrameworkInfo { Name = "f" }, sound, offer, new SlaveInfo { Hostname = "h" }, null);
        return TaskValidation.Judge(task, new FrameworkId("x"), task.SlaveId, idInUse: false)
            ?? TaskValidation.ValidateAllocation(task, "*") ?? LaunchValidation.Judge(launch);
    }

    private static bool Arrives(TaskInfo task, JsonNode sent, SchemaField[] path)
    {
        // A containerizer program gets the container in the older dialect.
        var codec = ContainerInfoCodec.Instance;
        if (task.Container is { } given)
            task = task with { Container = codec.FromProtobuf(codec.ToProtobuf(given, Dialect.V0), Dialect.V0) };
        var received = JsonNode.Parse(TaskInfoCodec.Instance.ToJson(task, Dialect.V1))!;
        var (expected, actual) = (TaskSchema.ValueAt(JsonNode.Parse(sent.ToJsonString()), path), TaskSchema.ValueAt(received, path));
        return expected is JsonObject ? actual is JsonObject : JsonNode.DeepEquals(expected, actual);
    }
}
