using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.Protocol;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>The container of a command task. The agent learns nothing of it but its start and its exit status.</summary>
internal sealed class SimulatedCommand(SimulatedCluster cluster, SimulatedMachine machine, RunKey run, TaskInfo task)
    : SimulatedContainer(cluster, machine, run)
{
    public override void Start() => StartTask(task);

    public override void EndTask(LaunchModel launch, bool isSuccess) => End(isSuccess ? Success : Failure);
}
