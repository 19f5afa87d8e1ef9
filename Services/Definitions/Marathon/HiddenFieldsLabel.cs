using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace MesosOrleans.Services.Definitions;

/// <summary>
/// Marathon's routes leave out our own fields, so an app that has some is shown with this label, which has the name and a digest of each.
/// A label is the only place that every client sends back. It is never stored, and tells whether an answer that comes back can be made
/// whole again.
/// </summary>
internal static class HiddenFieldsLabel
{
    public const string Name = "MESOS_HIDDEN_FIELDS";

    private const int DigestBytes = 4;

    /// <summary>Null if the app hides nothing.</summary>
    public static string? ValueOf(ServiceDefinition app) =>
        !app.IsPod && !app.IsRecovered && EntriesOf(app) is [_, ..] entries ? string.Join(',', entries) : null;

    public static JsonObject AddTo(JsonObject shown, ServiceDefinition app)
    {
        if (ValueOf(app) is { } value) shown["labels"]![Name] = value;

        return shown;
    }

    public static bool IsIn(JsonFields app) => Find(app) is not null;

    /// <summary>Refuses an answer whose hidden fields are neither in it nor, with the same contents, in the stored app.</summary>
    /// <param name="app">The request's app. A field that it sets to null is left out on purpose.</param>
    /// <param name="stored">The app from which it gets the fields that it lacks, or null.</param>
    /// <exception cref="MarathonException">The stored app has other contents.</exception>
    public static void Validate(JsonFields app, ServiceDefinition? stored)
    {
        if (Find(app) is not { } label) return;

        var unknown = label.Split(',', StringSplitOptions.RemoveEmptyEntries).Except(stored is null ? [] : EntriesOf(stored));
        var lost = unknown.Select(entry => entry.Split(':')[0]).Where(name => !app.Mentions(name));
        if (string.Join(", ", lost) is not { Length: > 0 } names) return;

        if (stored is not null)
        {
            var cause = $"This answer leaves out {names}, in which {stored.Id} differs from it now";
            throw MarathonException.Of(ServiceRefusal.Stale, $"{cause}: GET the app and change that, or send only 'version' to go back");
        }

        app.Error($"labels/{Name}", $"says that this answer leaves out {names}, which the cluster does not have for this ID: "
            + "add them, as 'mesos service status NAME --json' shows them, or remove the label to go without them");
    }

    private static List<string> EntriesOf(ServiceDefinition app) =>
        [.. ServiceFields.WriteChosen(app).Select(field => $"{field.Key}:{DigestOf(field.Value!)}")];

    private static string DigestOf(JsonNode value) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(value.ToJsonString())), 0, DigestBytes);

    private static string? Find(JsonFields app) => (app.Peek("labels") as JsonObject)?[Name]?.ToString();
}
