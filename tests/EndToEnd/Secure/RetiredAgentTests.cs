using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Secure;

public sealed class RetiredAgentTests
{
    [Fact]
    public async Task The_certificate_of_an_agent_is_a_problem_only_until_the_agent_retires()
    {
        await using var mesos = new Operator();
        var token = (await mesos.Run($"init --work_dir=silo {Operator.OnLoopback()}")).Split('=')[^1];
        var silo = await mesos.Start("silo --work_dir=silo --certificate_lifetime=2days");
        var agent = await mesos.Start($"agent --join={token} --work_dir=agent --port={FreePorts.Next()}");

        // By the usual lifetime, a certificate with two days left is overdue.
        await Operator.Stop(silo);
        await mesos.Start("silo --work_dir=silo");
        await Eventually.Holds("the certificate is a problem", () => Reports("the certificate of agent"));

        agent.Signal("USR1");
        await agent.Exit();

        await Eventually.Holds("the problem is gone", async () => await Reports("\"problems\"") && !await Reports("of agent"));

        async Task<bool> Reports(string text) => (await mesos.Try("status --json")).Printed.Contains(text, StringComparison.Ordinal);
    }
}
