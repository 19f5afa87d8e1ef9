using System.Text.Json;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Services;

/// <summary>Formats what services and jobs have in common.</summary>
internal static class DefinitionText
{
    private static readonly string[] Amounts = ["cpus", "mem", "disk", "gpus"];

    public static string? Command(JsonElement definition) => definition.Text("cmd") ?? Join(" ", definition.Items("args"));

    public static string? Image(JsonElement definition) => definition.Field("container")?.Field("docker")?.Text("image");

    public static (string, string?)[] Task(JsonElement definition) =>
    [
        ("command", Command(definition)),
        ("image", Image(definition)),
        ("resources", Join(";", Amounts.Where(name => definition.Cell(name) != "0").Select(name => $"{name}:{definition.Cell(name)}"))),
        ("constraints", Join(";", definition.Items("constraints").Select(one => Join(":", one.EnumerateArray())))),
        ("role", definition.Text("role")),
        ("user", definition.Text("user")),
    ];

    /// <summary>One line for each value that is not null.</summary>
    public static string Lines(IEnumerable<(string Name, string? Value)> lines) => string.Concat(
        lines.Where(line => line.Value is not null).Select(line => $"{line.Name + ":",-14}{TerminalText.Escape(line.Value!)}\n"));

    public static string? Time(DateTimeOffset? time) => time is { } at ? $"{at.UtcDateTime:s}Z" : null;

    /// <summary>Leaves out null parts, and returns null if none is left.</summary>
    public static string? Join<T>(string separator, params IEnumerable<T> parts) =>
        string.Join(separator, parts.Where(part => part is not null)) is { Length: > 0 } text ? text : null;
}
