using System.Text.Json.Nodes;

namespace MesosOrleans.Services.Definitions;

/// <summary>
/// Marathon answers port 0 with its service port, which <c>requirePorts</c> would make a fixed host port when the answer comes back. Such
/// a port is therefore shown with this label, which repeats the number and is never stored.
/// </summary>
internal static class RandomPortLabel
{
    public const string Name = "MESOS_RANDOM_HOST_PORT";

    public static void AddTo(JsonObject shown, ServiceDefinition app)
    {
        if (shown["portDefinitions"] is not JsonArray written || (bool?)shown["requirePorts"] is not true) return;

        foreach (var (entry, port) in written.Zip(app.Task.Ports).Where(pair => pair.Second is { HostPort: 0, Port: > 0 }))
        {
            entry!["labels"]![Name] = $"{port.Port}";
        }
    }

    /// <summary>A user who has changed the number means a fixed port.</summary>
    public static bool IsOn(ServicePort port) => port.Labels.Contains(new(Name, $"{port.Port}"));

    public static ServicePort RemoveFrom(ServicePort port) => port with { Labels = port.Labels.RemoveAll(label => label.Key == Name) };
}
