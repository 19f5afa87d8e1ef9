using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Teams;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Agent.Containerizers;

/// <summary>A team's ceilings and ports hold in either version of cgroups.</summary>
public sealed class TeamCgroupTests
{
    [Fact, Trait(KernelCgroups.Trait, KernelCgroups.Core)]
    public async Task The_kernel_holds_a_teams_containers_to_its_ports_processes_and_memory()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Cgroups need root.");
        await using var scene = new ContainerScene("cgroups/cpu,cgroups/mem");
        using var team = new TeamCgroup("shop.1", scene.Isolators, maxProcesses: 20, Assert.Fail);
        var (closed, open) = (FreePorts.Next(), FreePorts.Next());
        team.Close(TeamPorts.RangesOf([open]));
        team.Close(TeamPorts.RangesOf([closed]));
        team.LimitMemory(64);

        var binds = await Run($"for port in {closed} {open}; do busybox httpd -p 127.0.0.1:$port && echo $port; done");
        var forks = await Run("exec 2> /dev/null; while true; do sleep 1000 & echo -n .; done");
        var grows = await Run("head -c 200m /dev/zero | tail");

        Assert.Equal($"{open}\n", scene.Output(binds));
        Assert.InRange(scene.Output(forks).Length, 10, 20);
        Assert.StartsWith("Memory limit exceeded", (await grows.Ended).Message, StringComparison.Ordinal);
        Assert.Equal(["shop.1"], scene.Layout.TeamsBeside());

        async Task<IContainer> Run(string command)
        {
            var spec = scene.Spec(command) with { Resources = Resources.Parse("cpus:1;mem:512"), TeamCgroup = team };
            var container = await scene.Launch(spec);
            await container.Ended;
            return container;
        }
    }
}
