using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Tasks;

/// <summary>Where and as whom a task runs.</summary>
/// <param name="Container">The task's nested container, or else its executor's.</param>
/// <param name="Sandbox">A full path.</param>
/// <param name="Directory">Relative to the sandbox.</param>
/// <param name="Environment">All of the task's variables.</param>
/// <param name="User">Null for the agent's own user.</param>
/// <param name="Info">What the container was launched with.</param>
internal sealed record TaskPlace(
    ContainerId Container, string Sandbox, string Directory, IReadOnlyDictionary<string, string> Environment, string? User,
    ContainerInfo? Info);
