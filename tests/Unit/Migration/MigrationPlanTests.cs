using MesosOrleans.Registrar;
using MesosOrleans.Silo.Migration;
using MesosOrleans.Silo.ReplicatedLog;
using Xunit;

namespace MesosOrleans.Tests.Unit.Migration;

public sealed class MigrationPlanTests
{
    private const string Registry = """
        {"master": {}, "resource_provider_registry": {},
         "slaves": {"slaves": [{"info": {"hostname": "a", "id": {"value": "S0"}}, "drain_info": {"state": "DRAINED"}}]},
         "gone": {"slaves": [{"id": {"value": "S1"}}]}, "unreachable": {"slaves": [{"id": {"value": "S2"}}]},
         "weights": [{"info": {"role": "ads", "weight": 2.5}}],
         "quotas": [{"info": {"role": "db", "principal": "p", "guarantee": [{"name": "cpus", "type": "SCALAR", "scalar": {"value": 1}}]}}],
         "quota_configs": [{"role": "ads", "limits": {"cpus": {"value": 4}}}],
         "schedules": [{"windows": [{"machine_ids": [{"hostname": "b"}], "unavailability": {"start": {"nanoseconds": 1000}}}]}],
         "machines": {"machines": [{"info": {"id": {"hostname": "b"}, "mode": "DOWN"}}]}}
        """;

    private const string State = """
        {"version": "1.11.0", "pid": "m", "leader": "m", "frameworks": [{"id": "F", "roles": ["ads"], "failover_timeout": 604800}],
         "slaves": [{"hostname": "a", "used_resources_full": [{"name": "cpus"}]}],
         "flags": {"zk": "zk://u:s3cret@z/m", "cluster": "pr\u001bod", "modules": "s3cret", "port": "5050"}}
        """;

    [Fact]
    public void Owners_and_ended_IDs_carry_over_and_hidden_frameworks_are_reported()
    {
        var plan = MigrationPlan.Of(Registry, """
            {"pid": "m", "leader": "m", "slaves": [{"used_resources": {"cpus": 2}}], "completed_frameworks": [{"id": "E"}],
             "frameworks": [{"id": "F", "principal": "ada", "used_resources": {"cpus": 1}}]}
            """, DateTimeOffset.UnixEpoch);

        var (records, codec) = (plan.Registry.Records, OfflineRegistry.Records);
        Assert.Equal("ada", codec.Get(records, RecordKinds.Takeover)!.Principals![new("F")]);
        Assert.Equal(["E"], codec.GetAll(records, RecordKinds.EndedFramework).Keys);
        Assert.Contains("this login cannot see", plan.Report, StringComparison.Ordinal);
    }

    [Fact]
    public void The_registry_of_1_11_carries_over_and_the_report_names_the_rest()
    {
        var plan = MigrationPlan.Of(Registry, State, DateTimeOffset.UnixEpoch);

        var (records, codec) = (plan.Registry.Records, OfflineRegistry.Records);
        Assert.Equal("S0", plan.Registry.Slaves.Keys.Single().Value);
        Assert.True(plan.Registry.Removed.Contains(new("S1")));
        Assert.True(codec.Get(records, RecordKinds.Deactivated, "S0"));
        Assert.Equal(2.5, codec.Get(records, RecordKinds.Weight, "ads"));
        Assert.Equal([1, 4], codec.GetAll(records, RecordKinds.Quota).Values.Select(quota => quota.Limits["cpus"]).Order());
        Assert.True(codec.GetAll(records, RecordKinds.ScheduledMachine).Values.Single().IsDown);
        var takeover = codec.Get(records, RecordKinds.Takeover)!;
        Assert.Equal((TimeSpan.FromDays(7), "ads", null), (takeover.Grace, takeover.Roles[new("F")], takeover.BeganAt));
        Assert.All(["Unreachable", "Drains", "resource_provider", "--modules: ", "--cluster=pr"], it => Assert.Contains(it, plan.Report));
        Assert.All(["s3cret", "\e", "zk_format"], it => Assert.DoesNotContain(it, plan.Report, StringComparison.Ordinal));
        Assert.False(plan.IsBlocked);
    }

    [Fact]
    public void Revocable_tasks_block_the_move() =>
        Assert.True(MigrationPlan.Of(Registry, State.Replace("\"cpus\"", "\"cpus\", \"revocable\": {}"), default).IsBlocked);

    [Theory]
    [InlineData(Registry, """{"pid": "a", "leader": "b"}""", "not the leader; use b")]
    [InlineData("{}", State, "has no registry")]
    [InlineData("<html>", State, "cannot be read")]
    [InlineData("""{"master": {}, "slaves": {"slaves": [{}]}}""", State, "no 'info.id.value'")]
    public void Only_a_leader_is_read(string registry, string state, string error) =>
        Assert.Contains(error, Assert.Throws<FormatException>(() => MigrationPlan.Of(registry, state, default)).Message);
}
