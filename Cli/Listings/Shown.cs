using MesosOrleans.Tasks;

namespace MesosOrleans.Cli.Listings;

/// <summary>The words for a person at a terminal. Piped output keeps the fields that scripts read.</summary>
internal static class Shown
{
    public static string AgentHeader => Console.IsOutputRedirected ? "SLAVE" : "AGENT";

    public static string Service(string id) => Console.IsOutputRedirected ? id : id.TrimStart('/');

    public static string TaskId(string id) => Console.IsOutputRedirected ? id : TaskNames.ShortId(id);

    public static string Task(string id, string otherwise) => Console.IsOutputRedirected ? otherwise : TaskNames.Of(id, otherwise);
}
