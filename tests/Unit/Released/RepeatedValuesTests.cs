using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Xunit;

namespace MesosOrleans.Tests.Unit.Released;

public sealed class RepeatedValuesTests
{
    [Fact]
    public void A_total_arrives_that_is_the_very_value_of_the_agents_resources()
    {
        using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var serializer = services.GetRequiredService<Serializer<AgentRegistration>>();
        var info = new SlaveInfo { Hostname = "host", Resources = Resources.Parse("cpus(web):1;mem:64") };

        var arrived = serializer.Deserialize(serializer.SerializeToArray(new() { Info = info, Total = info.Resources }));

        Assert.Equal(info.Resources, arrived!.Total);
    }

    /// <summary>A former version writes a reference to the first one: who does not remember it could not read the batch.</summary>
    [Fact]
    public void What_an_update_and_the_lists_after_it_share_is_still_shared_when_it_arrives()
    {
        using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var serializer = services.GetRequiredService<Serializer<Batch<SlaveFact>>>();
        var (framework, id) = (new FrameworkId("f"), new TaskId("t"));
        var status = new TaskStatus { TaskId = id, State = TaskState.Running };
        var update = new StatusUpdate { FrameworkId = framework, Status = status, Uuid = Guid.NewGuid() };
        var task = new TaskSummary
        {
            Name = "n",
            TaskId = id,
            FrameworkId = framework,
            SlaveId = new SlaveId("s"),
            State = TaskState.Running,
            Resources = Resources.Empty,
            Statuses = [status],
        };
        var list = new SlaveFact.TasksListed(new Epoch(Guid.NewGuid(), 1), [task], [update]);

        var arrived = serializer.Deserialize(serializer.SerializeToArray(new Batch<SlaveFact>(Guid.NewGuid(), 0, [new SlaveFact.TaskUpdated(update), list, list with { }])))!.Items;

        var first = Assert.IsType<SlaveFact.TaskUpdated>(arrived[0]).Update;
        var (before, after) = (Assert.IsType<SlaveFact.TasksListed>(arrived[1]), Assert.IsType<SlaveFact.TasksListed>(arrived[2]));
        Assert.Same(first, Assert.Single(before.Pending));
        Assert.Same(first.Status, Assert.Single(Assert.Single(before.Tasks).Statuses));
        Assert.Same(Assert.Single(before.Tasks), Assert.Single(after.Tasks));
    }
}
