using System.Globalization;
using MesosOrleans.Api;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Services;

/// <summary>Formats what services and jobs have in common.</summary>
internal static class DefinitionText
{
    public static string? Command(TemplateAnswer definition) =>
        (definition.Cmd ?? Join(" ", definition.Args ?? []))?.Trim().Split('\n') is { } lines
            ? lines[0] + (lines.Length > 1 ? $" … ({lines.Length} lines)" : "")
            : null;

    public static string? Image(TemplateAnswer definition) => definition.Container?.Docker?.Image;

    public static (string, string?)[] Task(TemplateAnswer definition) =>
    [
        ("command", Command(definition)),
        ("image", Image(definition)),
        ("resources", Join(";", Amount("cpus", definition.Cpus), Amount("mem", definition.Mem), Amount("disk", definition.Disk),
            Amount("gpus", definition.Gpus))),
        ("constraints", Join(";", (definition.Constraints ?? []).Select(one => Join(":", one)))),
        .. from id in definition.Uses ?? []
           let prefix = Routing.RouteLabels.PrefixOfUse(id)
           select ("uses", $"{id} at ${prefix}_HOST:${prefix}_PORT"),
        ("priority", definition is { Priority: null, Preemptible: null }
            ? null
            : Join(", ", Cell(definition.Priority ?? 0), definition.Preemptible is true ? "preemptible" : null)),
        ("role", definition.Role),
        ("user", definition.User),
    ];

    /// <summary>One line for each value that is not null.</summary>
    public static string Lines(IEnumerable<(string Name, string? Value)> lines) => string.Concat(
        lines.Where(line => line.Value is not null).Select(line => $"{line.Name + ":",-14}{TerminalText.Escape(line.Value!)}\n"));

    public static string Cell(string? text) => string.IsNullOrEmpty(text) ? "-" : text;

    public static string Cell(double? number) => Cell(number?.ToString("0.###", CultureInfo.InvariantCulture));

    public static string? Time(DateTimeOffset? time) => time is { } at ? $"{at.UtcDateTime:s}Z" : null;

    /// <summary>Leaves out null parts, and returns null if none is left.</summary>
    public static string? Join<T>(string separator, params IEnumerable<T> parts) =>
        string.Join(separator, parts.Where(part => part is not null)) is { Length: > 0 } text ? text : null;

    private static string? Amount(string name, double? amount) => Cell(amount) == "0" ? null : $"{name}:{Cell(amount)}";
}
