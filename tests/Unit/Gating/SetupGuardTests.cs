using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Unit.Reservations;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Gating;

public sealed class SetupGuardTests
{
    [Fact]
    public void A_framework_cannot_mount_a_volume_through_a_tasks_setup()
    {
        var scene = new OperationScene();
        var setup = new TaskSetup { Mounts = [new() { Role = "ads", VolumeId = "v", Path = "data" }] };

        scene.Accept(OfferOperation.Launch(ASlave.Task("plain")), OfferOperation.Launch(ASlave.Task("mounting") with { Setup = setup }));

        Assert.IsType<AgentCommand.Launch>(Assert.Single(scene.Commands));
        Assert.Equal("plain", Assert.Single(scene.Framework.Unfinished()).TaskId.Value);
    }
}
