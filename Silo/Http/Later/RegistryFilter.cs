using MesosOrleans.Registrar;

namespace MesosOrleans.Silo.Http.Later;

/// <summary>A query parameter of Mesos 1.x that selects by ID. It narrows the registry, so that other grains are not asked.</summary>
internal sealed class RegistryFilter(string parameter, string subject, Func<RegistryView, string, RegistryView> narrow)
{
    public static RegistryFilter Framework { get; } = new("framework_id", "framework", static (registry, id) => registry with
    {
        Frameworks = [.. registry.Frameworks.Where(framework => framework.Value == id)],
        Completed = [.. registry.Completed.Where(framework => framework.Info.Id?.Value == id)],
    });

    public static RegistryFilter Slave { get; } = new("slave_id", "slave", static (registry, id) => registry with
    {
        Slaves = [.. registry.Slaves.Where(slave => slave.Id?.Value == id)],
    });

    public string Help => $"{parameter}=ID: only this {subject}. ";

    public RegistryView? Apply(RegistryView? registry, HttpRequest request) =>
        registry is not null && request.Query[parameter] is [.., { } id] ? narrow(registry, id) : registry;
}
