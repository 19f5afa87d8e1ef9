using System.Text.Json.Nodes;

namespace MesosOrleans.Services.Definitions;

/// <summary>
/// Marathon's routes leave out our own fields, so an app that has some is shown with this label, which names them. A label is the only
/// place that every client sends back. It is never stored, and tells whether an answer that comes back can be made whole again.
/// </summary>
internal static class HiddenFieldsLabel
{
    public const string Name = "MESOS_HIDDEN_FIELDS";

    public static JsonObject AddTo(JsonObject shown, ServiceDefinition app)
    {
        var names = string.Join(',', ServiceFields.ChosenNames(app));
        if (names != "") shown["labels"]![Name] = names;

        return shown;
    }

    public static bool IsIn(JsonFields app) => Find(app) is not null;

    /// <summary>Refuses an answer whose hidden fields are neither in it nor in <paramref name="basis"/>.</summary>
    /// <param name="app">The request's app. A field that it sets to null is left out on purpose.</param>
    /// <param name="basis">The stored version from which the app gets the fields that it lacks, or null.</param>
    public static void Validate(JsonFields app, ServiceDefinition? basis)
    {
        if (Find(app) is not { } label) return;

        var known = basis is null ? [] : ServiceFields.ChosenNames(basis);

        // A stored service keeps its present live settings, whatever version comes back.
        var lost = label.Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Where(name => !app.Mentions(name) && !known.Contains(name) && (basis is null || !ServiceFields.IsLive(name)));
        if (string.Join(", ", lost) is not { Length: > 0 } names) return;

        app.Error($"labels/{Name}", $"says that this answer leaves out {names}, which the cluster does not have for it any more: "
            + "add them, or remove the label to go without them");
    }

    private static string? Find(JsonFields app) => (app.Peek("labels") as JsonObject)?[Name]?.ToString();
}
