using MesosOrleans.ExternalContainerizer;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Containers.Plans;

public sealed class AdmissionTests
{
    private static readonly FileOwner Member = new(1000, 1000);

    [Theory]
    [InlineData("{'type':'MESOS','linux_info':{'seccomp':{'unconfined':true}}}", "security-opt")]
    [InlineData("{'type':'DOCKER','docker':{'image':'i','network':'USER'},'network_infos':[{'name':'container:a'}]}", "network")]
    public void A_field_needs_its_privilege_also_in_the_default_image(string container, string privilege)
    {
        var launch = Launches.OfTask(new() { Value = "true" }, container: Launches.Container(container.Replace('\'', '"')));
        var settings = new Settings { WorkDirectory = "/var/lib/mesos", DefaultImage = "busybox" };

        AssertNeeds(privilege, Launches.Plan(launch with { User = "ada" }, settings));
    }

    [Theory]
    [InlineData("--net=container:a", "network"), InlineData("--privileged", "privileged"), InlineData("--cap-add=SYS_ADMIN", "cap-add")]
    [InlineData("--device=/dev/mem", "device"), InlineData("--link=a:b", "link"), InlineData("--volumes-from=a", "volumes-from")]
    [InlineData("--security-opt=seccomp=unconfined", "security-opt"), InlineData("--volume=named:/v", "named-volume")]
    [InlineData("--log-driver=awslogs", "log-driver"), InlineData("--env-file=/etc/shadow", "env-file")]
    public void A_plan_is_judged_even_if_its_request_asks_for_nothing(string option, string privilege)
    {
        var plan = Launches.Plan(Launches.OfTask(Launches.Command("true", option)) with { User = "ada" });

        AssertNeeds(privilege, plan with { Request = ProcessRequests.Owned(ProcessKind.Task, "ada") });
    }

    private static void AssertNeeds(string privilege, ContainerPlan plan)
    {
        var refusal = Assert.Throws<ContainerizerException>(() => TaskUserRules.Admit(plan, Member));

        Assert.Contains($"--privileges={privilege}'", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("1000:1000", TaskUserRules.Admit(plan, Member, privilege).Plan.User);
    }
}
