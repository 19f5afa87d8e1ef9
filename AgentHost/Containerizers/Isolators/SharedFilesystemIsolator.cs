using MesosOrleans.AgentHost.Containerizers.Mesos;

namespace MesosOrleans.AgentHost.Containerizers.Isolators;

/// <summary>
/// <c>filesystem/shared</c> (since Mesos 0.21): the container has the host's file system, with other directories at some places, such as a
/// <c>/tmp</c> of its own in the sandbox. The launcher opens the paths, with the rights of the task's user.
/// </summary>
internal sealed class SharedFilesystemIsolator : IIsolator
{
    public IIsolation Prepare(ContainerSpec spec) =>
        new Isolation(new LaunchIsolation([], false, SharedVolumes.Of(spec.Container, spec.Directory)));

    public IIsolation Recover(ContainerSpec spec) => new Isolation(LaunchIsolation.None);

    private sealed class Isolation(LaunchIsolation launch) : IIsolation
    {
        public LaunchIsolation Launch => launch;
    }
}
