using MesosOrleans.Pages;
using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Tests.Unit.Http;
using Xunit;

namespace MesosOrleans.Tests.Unit.Pages;

public sealed class HealthMarkTests
{
    private static readonly ServiceDefinition Web = new() { Id = "/web", Task = new(), HealthChecks = [new()] };

    private static readonly ServiceTask Copy =
        new() { InstanceId = "web.1", ServiceId = "/web", AgentId = "S", Host = "node", State = TaskState.Running };

    [Theory]
    [InlineData(true, null, "Running")]
    [InlineData(true, false, "Degraded")]
    [InlineData(null, null, "Degraded")]
    [InlineData(false, true, "Unhealthy")]
    public void A_service_is_green_only_if_its_copies_pass_their_checks(bool? healthy, bool? ready, string state)
    {
        var row = new ServiceRow(new() { Definition = Web, Wanted = 1, Tasks = [Copy with { Healthy = healthy, Ready = ready }] });

        Assert.Equal((state, state == "Running"), (row.State.Text, row.State.IsGood));
    }

    [Fact]
    public void A_check_that_only_the_scheduler_knows_makes_a_task_unhealthy_in_counts_filters_and_events()
    {
        var health = new ServiceHealth(
            new() { FrameworkId = "F", Services = [new() { Definition = Web, Tasks = [Copy with { Healthy = false }] }] });
        TaskSummary[] tasks = [AClusterView.Task("F", Copy.Id, TaskState.Running), AClusterView.Task("F", "fine", TaskState.Running)];

        var model = AModel.With([.. tasks.Select(health.Apply)]);

        Assert.Equal((1, 1), (model.Unhealthy, TaskTable.Count(model.Tasks, new())[TaskState.Running]));
        Assert.Equal(Copy.Id, Assert.Single(TaskTable.Select(model.Tasks, new() { Unhealthy = true })).Task.TaskId.Value);
        Assert.Equal("fine", Assert.Single(TaskTable.Select(model.Tasks, new() { State = TaskState.Running })).Task.TaskId.Value);
        Assert.True(Assert.Single(ClusterEvents.Between(AModel.With(tasks), model)).IsTrouble);
    }
}
