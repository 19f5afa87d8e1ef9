using MesosOrleans.AgentHost.Sandboxes;

namespace MesosOrleans.Tests.Unit.AgentHost.Executors;

/// <summary>Collects nothing: every sandbox stays.</summary>
internal sealed class KeptSandboxes : IGarbageCollector
{
    public void Schedule(string path, DateTimeOffset modified)
    {
    }

    public void Unschedule(string path)
    {
    }

    public void Wake()
    {
    }

    public void Inherit()
    {
    }
}
