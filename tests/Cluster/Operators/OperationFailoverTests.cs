using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Operators;

[Trait("Category", "Long")]
public sealed class OperationFailoverTests
{
    [Theory, InlineData(true), InlineData(false)]
    public async Task An_awaited_operation_gets_its_true_outcome_from_the_next_silo(bool agentDies)
    {
        await using var cluster = await TestCluster.Start(0, "--roles=eng");
        var agent = await cluster.StartAgent("--checkpoint");
        await using var framework = await TestFramework.Subscribe(
            cluster.Master, new() { Name = "f", Role = "eng", FailoverTimeout = 600 });
        var (offer, cpu) = (await framework.Offer(), Resources.Parse("cpus:1").Reserve(new("eng")));

        agent.Signal("STOP");
        var waiting = framework.Scheduler.Apply(offer, OfferOperation.Reserve(cpu));
        await Eventually.Holds("it is pending", async () => await cluster.Metric("master/operations/pending") == 1);
        await cluster.Silo.Kill9();
        await cluster.StartSilo();
        if (agentDies)
        {
            await agent.Kill9();
            await cluster.RestartAgent(0, "--checkpoint");
        }
        else
        {
            // The agent may still read the command from its socket, so both outcomes are possible.
            agent.Signal("CONT");
        }

        var outcome = Assert.Single(await waiting.WaitAsync(TimeSpan.FromMinutes(3)));
        var reserved = (await framework.Offer()).Resources.Reserved;
        Assert.Equal(
            agentDies || reserved != cpu ? (OperationState.Dropped, default) : (OperationState.Finished, cpu), (outcome.State, reserved));
    }
}
