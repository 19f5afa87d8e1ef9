using System.Text;
using MesosOrleans.Http;
using MesosOrleans.Operators;
using MesosOrleans.Wire;
using Xunit;

namespace MesosOrleans.Tests.Unit.Operators;

/// <summary>Section 8 of the facts on the v1 API: a call needs a type, and many types need a part that is named after them.</summary>
public sealed class CallRulesTests
{
    private static readonly string[] BareMasterCalls =
    [
        "UNKNOWN", "GET_HEALTH", "GET_FLAGS", "GET_VERSION", "GET_LOGGING_LEVEL", "GET_STATE", "GET_AGENTS", "GET_FRAMEWORKS", "GET_EXECUTORS", "GET_OPERATIONS", "GET_TASKS", "GET_ROLES", "GET_WEIGHTS",
        "GET_MASTER", "SUBSCRIBE", "GET_MAINTENANCE_STATUS", "GET_MAINTENANCE_SCHEDULE", "GET_QUOTA",
    ];

    private static readonly string[] BareAgentCalls =
    [
        "UNKNOWN", "GET_HEALTH", "GET_FLAGS", "GET_VERSION", "GET_LOGGING_LEVEL", "GET_STATE", "GET_CONTAINERS", "GET_FRAMEWORKS", "GET_EXECUTORS", "GET_OPERATIONS", "GET_TASKS", "GET_AGENT",
        "GET_RESOURCE_PROVIDERS", "PRUNE_IMAGES",
    ];

    public static TheoryData<string> MasterTypes => [.. NamesOf<MasterCallType>()];

    public static TheoryData<string> AgentTypes => [.. NamesOf<AgentCallType>()];

    [Theory, MemberData(nameof(MasterTypes))]
    public void A_call_to_the_masters_needs_the_part_that_is_named_after_its_type(string type) => Assert.Equal(
        BareMasterCalls.Contains(type) ? null : $"Failed to validate master::Call: Expecting '{type.ToLowerInvariant()}' to be present",
        MasterCallRules.Objection(Read(MasterCallCodec.Instance, $$"""{"type":"{{type}}"}""")));

    [Theory, MemberData(nameof(AgentTypes))]
    public void A_call_to_an_agent_needs_the_part_that_is_named_after_its_type(string type) => Assert.Equal(
        BareAgentCalls.Contains(type) ? null : $"Failed to validate agent::Call: Expecting '{type.ToLowerInvariant()}' to be present",
        AgentCallRules.Objection(Read(AgentCallCodec.Instance, $$"""{"type":"{{type}}"}""")));

    [Theory]
    [InlineData("""{}""", "Failed to validate master::Call: Expecting 'type' to be present")]
    [InlineData("""{"type":"NONSENSE"}""", "Failed to validate master::Call: Expecting 'type' to be present")]
    [InlineData("""{"type":"GET_METRICS","get_metrics":{}}""", null)]
    [InlineData("""{"type":"RESERVE_RESOURCES","reserve_resources":{"agent_id":{"value":"s"}}}""", null)]
    [InlineData("""{"type":"MARK_AGENT_GONE","mark_agent_gone":{"agent_id":{"value":"s"}}}""", null)]
    public void A_call_needs_a_type_that_there_is(string json, string? objection) => Assert.Equal(objection, MasterCallRules.Objection(Read(MasterCallCodec.Instance, json)));

    [Fact]
    public void What_changes_something_is_for_those_who_may_and_what_changes_the_cluster_wants_a_principal_always()
    {
        Assert.Equal([MasterCallType.SetLoggingLevel], Enum.GetValues<MasterCallType>().Where(type => MasterCallRules.AccessTo(type) == HttpAccess.Change));
        Assert.Equal(
            "UpdateWeights ReserveResources UnreserveResources CreateVolumes DestroyVolumes UpdateMaintenanceSchedule StartMaintenance "
                + "StopMaintenance SetQuota RemoveQuota Teardown MarkAgentGone GrowVolume ShrinkVolume UpdateQuota DrainAgent "
                + "DeactivateAgent ReactivateAgent",
            string.Join(' ', Enum.GetValues<MasterCallType>().Where(type => MasterCallRules.AccessTo(type) == HttpAccess.Known)));
        Assert.Equal([AgentCallType.SetLoggingLevel, AgentCallType.PruneImages], Enum.GetValues<AgentCallType>().Where(type => AgentCallRules.AccessTo(type) == HttpAccess.Change));
        Assert.Equal([AgentCallType.KillNestedContainer, AgentCallType.KillContainer], Enum.GetValues<AgentCallType>().Where(type => AgentCallRules.AccessTo(type) == HttpAccess.Known));
        Assert.DoesNotContain(Enum.GetValues<MasterCallType>(), type => MasterCallRules.AccessTo(type) == HttpAccess.Open);
    }

    [Theory]
    [InlineData("", null)]
    [InlineData(""","max_grace_period":{}""", 0.0)]
    [InlineData(""","max_grace_period":{"seconds":2,"nanos":500000000}""", 2.5)]
    [InlineData(""","max_grace_period":{"seconds":-2}""", 0.0)]
    public void The_time_that_tasks_have_when_a_slave_is_emptied_is_in_seconds_and_parts_of_them(string part, double? seconds) => Assert.Equal(
        seconds, Read(MasterCallCodec.Instance, $$$"""{"type":"DRAIN_AGENT","drain_agent":{"agent_id":{"value":"s"}{{{part}}}}}""").DrainAgent!.MaxGracePeriod?.Value.TotalSeconds);

    [Fact]
    public void A_time_beyond_all_measure_is_as_long_as_can_be() => Assert.Equal(TimeSpan.MaxValue, new SecondsPart { Seconds = long.MaxValue }.Value);

    private static T Read<T>(MessageCodec<T> codec, string json) => codec.FromJson(Encoding.UTF8.GetBytes(json), Dialect.V1);

    private static IEnumerable<string> NamesOf<T>()
        where T : struct, Enum =>
        Enum.GetNames<T>().Select(name => string.Concat(name.Select((c, i) => i > 0 && char.IsUpper(c) ? $"_{c}" : $"{c}")).ToUpperInvariant());
}
