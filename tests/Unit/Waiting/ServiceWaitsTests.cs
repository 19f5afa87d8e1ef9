using MesosOrleans.Authorization;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Silo.Waiting;
using MesosOrleans.Waiting;
using Xunit;

namespace MesosOrleans.Tests.Unit.Waiting;

public sealed class ServiceWaitsTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;
    private static readonly ServiceTask Copy =
        new() { InstanceId = "i", ServiceId = "/web", AgentId = "a", Host = "a", Message = "exit 3" };

    [Fact]
    public void Only_copies_of_the_current_version_count_for_a_constraint()
    {
        var service = Waiting(new() { Constraints = [new() { Field = "hostname", Operator = ConstraintOperator.MaxPer, Value = "1" }] });
        Assert.Matches("^no agent fits: .* constraint hostname:MAX_PER:1$", Explain(service with { Tasks = [Copy] }));
        Assert.Matches("^there is room", Explain(service with { Tasks = [Copy with { ConfigVersion = Now }] }));
    }

    [Fact]
    public void Ports_accepted_roles_and_volumes_are_part_of_the_demand()
    {
        Assert.Matches(@"no ports \[443-443]", Explain(Waiting(new() { Ports = [new() { HostPort = 443 }] })));
        Assert.Matches("fewer than 3 ports", Explain(Waiting(new() { Ports = [new(), new(), new(), new() { HostPort = null }] })));
        Assert.Matches("no cpus for role 'ads'", Explain(Waiting(new() { Role = "ads", AcceptedResourceRoles = ["ads"] })));
        Assert.Matches("no volume", Explain(Waiting(new()) with { Wanted = 1, Reserved = [Copy with { AgentId = "b" }] }));

        var service = Waiting(new());
        PersistentVolume mount = new() { ContainerPath = "data", Size = 5, Type = PersistentVolumeType.Mount };
        Assert.Matches("no MOUNT disk of 5 MB", Explain(service with { Definition = service.Definition with { Volumes = [mount] } }));
        Assert.Matches("run by Mesos", Explain(service with { Definition = service.Definition with { Volumes = [mount] } }, "1.11.0"));
    }

    [Fact]
    public void A_backoff_is_explained_by_the_last_failure_until_it_ends()
    {
        var service = Waiting(new()) with { LastFailure = new() { Task = Copy } };
        Assert.Matches("until 1970-01-01 00:00:05Z.*exit 3", Explain(service with { Queue = new() { DelayedUntil = Now.AddSeconds(5) } }));
        Assert.Matches("^there is room", Explain(service with { Queue = new() { DelayedUntil = Now } }));
        Assert.False(ServiceWaits.WithoutAgents(service with { Queue = null }, Now)!.Waiting);
    }

    [Fact]
    public void A_job_waits_for_its_time_for_a_retry_or_for_an_agent()
    {
        Job job = new() { Definition = new() { Id = "j", Task = new() }, NextRunAt = Now };
        JobRun retried = new() { Id = 4, RetryAt = Now };
        Assert.Matches("^the next run is due", ServiceWaits.WithoutAgents(job)!.Summary);
        Assert.Matches("^run 4 is retried", ServiceWaits.WithoutAgents(job with { Active = [retried] })!.Summary);
        Assert.Null(ServiceWaits.WithoutAgents(job with { Active = [retried, new()] }));
    }

    private static ServiceStatus Waiting(TaskTemplate task) =>
        new() { Definition = new() { Id = "/web", Task = task }, Wanted = 2, Queue = new() { Count = 1 } };

    private static string Explain(ServiceStatus service, string? mesosVersion = null)
    {
        var agent = WaitAnalysisTests.Agent("a");
        Supply supply = new([agent with { Info = agent.Info with { Checkpoint = true, MesosVersion = mesosVersion } }]);
        return (ServiceWaits.WithoutAgents(service, Now) ?? new ClusterRoom(supply, null, ViewFilter.None, Now).Explain(service)).Summary;
    }
}
