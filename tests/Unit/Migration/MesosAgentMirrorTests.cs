using MesosOrleans.MesosAgents;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Silo.Libprocess;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Unit.Migration;

public sealed class MesosAgentMirrorTests
{
    private const string Master = "master@127.0.0.1:5050";

    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;
    private static readonly AgentRegistration Empty = new() { Info = new() { Hostname = "h", Id = new("s") } };
    private static readonly Dictionary<FrameworkId, string> NoRoles = [];
    private static readonly FrameworkInfo Framework = new() { Name = "f", Id = new("f"), Roles = ["a", "b"] };

    private static readonly TaskInfo Plain = new()
    {
        Name = "t",
        TaskId = new("t"),
        SlaveId = new("s"),
        Role = "b",
        Resources = Resources.Parse("cpus:1;mem:1"),
        Command = CommandInfo.None,
    };

    private readonly MesosAgentMirror _mirror = new(Empty, Guid.NewGuid);

    [Theory, InlineData("1.11.0", true), InlineData("1.2.0", false)]
    public void A_launch_has_one_form_of_roles_so_that_a_Mesos_master_takes_the_agent_back(string version, bool hasRoles)
    {
        var (_, body) = LaunchEncoder.Encode(new(Framework with { Role = "a" }, Plain), MesosAgentVersion.Parse(version), Master);

        var sent = TaskMessages.RunTask.Read(body).Framework;
        Assert.Equal((hasRoles, hasRoles), (sent.Has(FrameworkCapabilityType.MultiRole), !sent.Roles.IsEmpty));
        Assert.Equal(!hasRoles, ProtobufPath.Find(body, 2, 6).Count > 0);
    }

    [Fact]
    public void The_captured_run_leaves_the_mirror_with_what_the_restarted_agent_lists()
    {
        var listed = Registration("07");
        var mirror = new MesosAgentMirror(new() { Info = listed.Info }, Guid.NewGuid);
        foreach (var message in Enumerable.Range(1, 6).SelectMany(file => CapturedMessage.Read($"0{file}")))
        {
            switch (message.To[..5], message.Name)
            {
                case ("slave", var name) when name == TaskMessages.RunTask.Name:
                    var run = TaskMessages.RunTask.Read(message.Body);
                    mirror.Apply(new AgentCommand.Launch(run.Framework with { Id = run.FrameworkId }, run.Task, true), Master, Now);
                    break;
                case ("slave", var name) when name == TaskMessages.StatusUpdateAcknowledgement.Name:
                    var heard = TaskMessages.StatusUpdateAcknowledgement.Read(message.Body);
                    mirror.Apply(new AgentCommand.Acknowledge(heard.FrameworkId, heard.TaskId, heard.Uuid), Master, Now);
                    Assert.Equal(message.Body, mirror.Messages[^1].Body);
                    break;
                case ("maste", var name)
                    when MesosAgentReport.Names.Contains(name) && MesosAgentReport.Read(name, message.Body) is MesosAgentReport.Tell told:
                    mirror.Report(told.Fact);
                    break;
            }
        }

        var held = mirror.Snapshot();
        Assert.Equal((listed.Tasks.Single().TaskId, TaskState.Running), (held.Tasks.Single().TaskId, held.Tasks[0].State));
        Assert.Equal(listed.Executors.Single().ExecutorId, held.Executors.Single().ExecutorId);
    }

    [Fact]
    public void A_listed_end_waits_for_its_update_and_tasks_get_the_imported_role()
    {
        var listed = Registration("10");

        _mirror.Reconcile(listed, false, new Dictionary<FrameworkId, string> { [listed.Tasks[0].FrameworkId] = "ads" }, Now);

        Assert.Equal(
            ["t6 Running 500 ads", "t5 Running 0 ads"],
            _mirror.Snapshot().Tasks.Select(it => $"{it.TaskId} {it.State} {it.Resources.Milli("cpus")} {it.Role}"));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void An_unlisted_launch_is_awaited_only_on_the_same_link_and_is_killed_when_given_up(bool isSameLink)
    {
        _mirror.Apply(new AgentCommand.Launch(Framework, Plain), Master, Now);

        _mirror.Reconcile(Empty, isSameLink, NoRoles, Now);
        _mirror.Expire(Now);
        Assert.Equal(isSameLink ? [TaskState.Staging] : [], _mirror.Snapshot().Tasks.Select(task => task.State));
        _mirror.Expire(Now + MesosAgentMirror.LaunchTimeout);

        Assert.Equal(isSameLink ? [TaskState.Lost] : [], _mirror.Snapshot().Pending.Select(update => update.Status.State));
        Assert.Equal([TaskMessages.RunTask.Name, TaskMessages.KillTask.Name], _mirror.Messages.Select(message => message.Name));
    }

    [Fact]
    public void A_field_that_the_agent_would_ignore_fails_the_task_and_a_repeated_end_spares_its_successor()
    {
        _mirror.Apply(new AgentCommand.Launch(Framework, Plain with { Command = new() { Value = "ls", Shell = false } }), Master, Now);
        var end = Assert.IsType<AgentFact.Updated>(Assert.Single(_mirror.Facts));
        Assert.Contains("'command.shell', which needs Mesos 0.21", end.Update.Status.Message);
        Assert.Empty(_mirror.Messages);

        _mirror.Apply(new AgentCommand.Acknowledge(new("f"), Plain.TaskId, end.Update.Uuid), Master, Now);
        _mirror.Apply(new AgentCommand.Launch(Framework, Plain), Master, Now);
        _mirror.Report(end);

        Assert.Equal(TaskState.Staging, _mirror.Snapshot().Tasks.Single().State);
    }

    [Fact]
    public void A_group_has_an_allocation_on_each_resource_and_no_command_for_its_default_executor()
    {
        var executor = new ExecutorInfo { ExecutorId = new("e"), Type = ExecutorType.Default, Resources = Plain.Resources };
        var launch = new AgentCommand.Launch(Framework, Plain with { Executor = executor, Group = Plain.TaskId });

        var (_, body) = LaunchEncoder.Encode(launch, MesosAgentVersion.Parse("1.11.0-rc1"), Master);

        Assert.Equal(["b", "b", "b", "b"], ProtobufPath.Ids(body, 2, 5, 11).Concat(ProtobufPath.Ids(body, 3, 1, 4, 11)));
        Assert.Empty(ProtobufPath.Find(body, 2, 7));
        Assert.Empty(ProtobufPath.Find(body, 3, 1, 7, 3));
    }

    private static AgentRegistration Registration(string file) => CapturedMessage.Read(file)
        .Where(it => it.Name == SlaveMessages.ReregisterSlave.Name)
        .Select(it => ((MesosAgentReport.Register)MesosAgentReport.Read(it.Name, it.Body)).Registration).First();
}
