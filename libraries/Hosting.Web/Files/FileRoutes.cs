namespace MesosOrleans.AgentHost.Http;

internal static class FileRoutes
{
    /// <summary>The path of Mesos 0.19 and the path of Mesos 1.x, which give the same answers.</summary>
    public static string[] Of(string name) => [$"/files/{name}.json", $"/files/{name}"];

    public static string Outside(string path) =>
        $"'{path}' is inaccessible, because it leads out of the sandbox. Read a volume with 'mesos exec'.\n";
}
