using MesosOrleans.Bench.Simulation.Cluster;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Simulation;

/// <summary>Every fifth seed of the cluster simulation has operations. These tests show that it would notice their faults.</summary>
[Trait("Invariant", "4 no double use"), Trait("Invariant", "9 the last copy stays")]
public sealed class OperationSimulationTests
{
    private static readonly Dictionary<string, (string Symptom, ClusterMachinery Machinery)> Planted = new()
    {
        ["a restarted agent forgets its volumes"] = ("has data", new()
        {
            ReadResources = stored => stored with { Converted = stored.Converted.Where(entry => !entry.IsVolume) },
        }),
        ["a restarted agent takes a half-done DESTROY for finished"] = ("invariant 9", new()
        {
            ReadResources = stored => stored with
            {
                Operations = [.. stored.Operations.Select(one => one.HasOutcome ? one : one with { State = OperationState.Finished })],
            },
        }),
        ["a new master counts a volume beside the disk that it was made of"] = ("not conserved", new()
        {
            Hear = shown => shown with { Total = shown.Total + shown.Total?.Volumes.Select(volume => volume.WithoutVolume()) },
        }),
        ["a new master overlooks the volumes of running tasks"] = ("while it is in use", new()
        {
            Hear = shown => shown with { Tasks = [.. shown.Tasks.Select(task => task with { Resources = task.Resources.Unreserved })] },
        }),
        ["a new master overlooks a DESTROY that is under way"] = ("half-deleted", new()
        {
            Hear = shown => shown with { Operations = shown.Operations.RemoveAll(record => !record.HasOutcome) },
        }),
        ["an operation is reported finished when it is sent"] = ("was not applied", new()
        {
            SlaveStep = (_, effects) => effects.Facts.AddRange(
                from record in effects.Commands.OfType<AgentCommand.ApplyOperation>().Select(apply => apply.Record)
                where record.FrameworkId is not null
                let finished = record with { State = OperationState.Finished }
                select (record.FrameworkId!.Value, (SlaveFact)new SlaveFact.OperationUpdated(finished))),
        }),
    };

    public static TheoryData<string> Faults => [.. Planted.Keys];

    [Theory, MemberData(nameof(Faults))]
    public void A_planted_fault_is_found(string fault) => Assert.Contains(
        Run(1_000, Planted[fault].Machinery), one => one.Violation?.Contains(Planted[fault].Symptom, StringComparison.Ordinal) == true);

    [Fact]
    public void Agents_apply_all_six_operations() =>
        Assert.Equal(6, Run(20, new()).SelectMany(outcome => outcome.Operations).Distinct().Count());

    private static IEnumerable<ClusterOutcome> Run(int count, ClusterMachinery machinery) => Enumerable.Range(1, int.MaxValue)
        .Select(ClusterScenario.Of).Where(scenario => scenario.HasOperations).Take(count)
        .Select(scenario => ClusterSimulation.Run(scenario, machinery));
}
