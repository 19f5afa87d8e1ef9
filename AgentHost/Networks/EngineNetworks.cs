using System.Collections.Concurrent;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.External;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>Guards the loopback for the containers whose networks Docker's engine or another containerizer program makes.</summary>
internal sealed class EngineNetworks(LoopbackGuard loopback, ContainerizerPlan plan, ExternalSettings? external = null)
    : IContainerAttachment
{
    private readonly ConcurrentDictionary<ContainerId, bool> _containers = new();

    public bool IsInUse => !_containers.IsEmpty;

    // An agent that is not root cannot change the firewall.
    private bool CanGuard => Environment.IsPrivilegedProcess && external is not null
        && external.Options.GetValueOrDefault(BundledContainerizer.BackendVariable) != "oci";

    public bool Concerns(ContainerSpec spec) => CanGuard && plan.HasImage(spec);

    public async Task<ContainerSpec> Attach(ContainerSpec spec, CancellationToken cancel)
    {
        _containers[spec.Id] = true;
        await loopback.EnsureIfExposed();
        return spec;
    }

    public Task Detach(ContainerId container)
    {
        _containers.TryRemove(container, out _);
        return Task.CompletedTask;
    }

    public Task Recover(IReadOnlySet<ContainerId> known, CancellationToken cancel)
    {
        if (!CanGuard) return Task.CompletedTask;
        foreach (var container in known) _containers[container] = true;
        return Task.CompletedTask;
    }
}
