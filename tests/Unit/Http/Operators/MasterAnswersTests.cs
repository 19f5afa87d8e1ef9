using System.Text;
using System.Text.Json.Nodes;
using MesosOrleans.Allocation;
using MesosOrleans.Http.Operators;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;
using Xunit;

namespace MesosOrleans.Tests.Unit.Http.Operators;

/// <summary>The cluster in the words of the operator API.</summary>
public sealed class MasterAnswersTests
{
    private static readonly ExecutorInfo Executor = new()
    {
        ExecutorId = new ExecutorId("e"),
        FrameworkId = new FrameworkId("F-0001"),
        Command = new CommandInfo { Value = "./e" },
    };

    private static readonly MasterResponse State = new()
    {
        Type = MasterResponseType.GetState,
        GetState = MasterAnswers.State(AClusterView.View, MasterAnswers.Executors([AClusterView.View.Slaves[0] with { Executors = [Executor] }])),
    };

    [Fact]
    public void The_state_has_tasks_executors_frameworks_and_agents() => Golden.Equal(
        "operators.golden.json", JsonNode.Parse(Json(State))!.ToJsonString(new() { WriteIndented = true, Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping }));

    [Fact]
    public void Both_forms_hold_the_same()
    {
        var codec = MasterResponseCodec.Instance;

        Assert.Equal(Json(State), Json(codec.FromProtobuf(codec.ToProtobuf(State, Dialect.V1), Dialect.V1)));
    }

    [Fact]
    public void A_part_of_which_there_is_nothing_is_there_and_empty()
    {
        Assert.Equal("""{"type":"GET_TASKS","get_tasks":{}}""", Json(new MasterResponse { Type = MasterResponseType.GetTasks, GetTasks = new TasksPart() }));
        Assert.Equal("""{"type":"GET_QUOTA","get_quota":{"status":{}}}""",
            Json(new MasterResponse { Type = MasterResponseType.GetQuota, GetQuota = new(new QuotaStatus()) }));
        // The type, and a message of no length.
        Assert.Equal("080C6A00", Convert.ToHexString(MasterResponseCodec.Instance.ToProtobuf(new MasterResponse { Type = MasterResponseType.GetTasks, GetTasks = new TasksPart() }, Dialect.V1)));
    }

    [Fact]
    public void A_slave_that_is_emptied_says_how_far_it_is()
    {
        var drain = new SlaveDrain { Since = DateTimeOffset.UnixEpoch.AddSeconds(7), MaxGracePeriod = TimeSpan.FromSeconds(5) };
        string Shown(SlaveDrain? drain) => Json(new MasterResponse { GetAgents = new AgentsPart { Agents = [MasterAnswers.Agent(AClusterView.View.Slaves[0] with { IsDeactivated = true, Drain = drain })] } });

        Assert.EndsWith("\"deactivated\":true}]}}", Shown(null), StringComparison.Ordinal);
        Assert.EndsWith(
            """deactivated":true,"drain_info":{"state":"DRAINING","config":{"mark_gone":false,"max_grace_period":{"nanoseconds":5000000000}}},"estimated_drain_start_time":{"nanoseconds":7000000000}}]}}""",
            Shown(drain), StringComparison.Ordinal);
        Assert.Contains("""state":"DRAINED","config":{"mark_gone":true}}""", Shown(drain with { IsDone = true, MarksGone = true, MaxGracePeriod = null }), StringComparison.Ordinal);
    }

    [Fact]
    public void An_executor_is_shown_without_its_secrets()
    {
        var variable = new EnvironmentVariable("KEY", "") { Type = EnvironmentVariableType.Secret, Secret = new Secret { Type = SecretType.Value, Value = new SecretValue([.. "s3"u8]) } };
        var executor = Executor with { Command = new CommandInfo { Value = "./e", Environment = [new EnvironmentVariable("A", "1"), variable] } };

        var shown = MasterAnswers.Executors([AClusterView.View.Slaves[0] with { Executors = [executor] }]).Executors[0].ExecutorInfo.Command.Environment;

        Assert.Equal([new EnvironmentVariable("A", "1"), variable with { Secret = new Secret { Type = SecretType.Value } }], shown);
    }

    [Fact]
    public void The_master_says_when_it_was_started_only_of_itself()
    {
        var leader = AClusterView.View.Registry.Master;

        Assert.NotNull(MasterAnswers.Master(leader, AClusterView.Silo).StartTime);
        Assert.Null(MasterAnswers.Master(leader, AClusterView.Silo with { Port = 5060 }).StartTime);
        Assert.Equal(16777343u, MasterAnswers.Master(leader, AClusterView.Silo).MasterInfo!.Ip);
    }

    private static string Json(MasterResponse response) => Encoding.UTF8.GetString(MasterResponseCodec.Instance.ToJson(response, Dialect.V1));
}
