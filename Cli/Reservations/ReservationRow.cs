using System.Globalization;
using System.Text.Json;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Terminal;
using MesosOrleans.Values;

namespace MesosOrleans.Cli.Reservations;

/// <summary>An entry of <c>/master/reservations</c>.</summary>
internal sealed record ReservationRow(JsonElement Json, Resource Resource)
{
    public string Agent => Cells.Of(Json, "agent_id");

    public string Host => Cells.Of(Json, "hostname");

    public string? VolumeId => Resource.Disk?.Persistence?.Id;

    /// <summary>The volume's copy has gone on with another, after a restore, an import or a move.</summary>
    public bool IsReplaced => Json.TryGetProperty("replaced", out _);

    /// <summary>The volume's copy waits for a person's choice between this volume and another.</summary>
    public bool IsDisputed => Json.TryGetProperty("disputed", out _);

    private string UnusedSince => Json.TryGetProperty("unused_since", out var since) && since.ValueKind == JsonValueKind.Number
        ? DateTimeOffset.UnixEpoch.AddSeconds(since.GetDouble()).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture)
        : "in-use";

    private string Owner
    {
        get
        {
            if (Json.TryGetProperty("orphaned", out _)) return "nobody";

            var service = Cells.Of(Json, "service_id");
            var copy = Json.TryGetProperty("copy_index", out var index) ? $"{service}#{index}" : service;
            if (IsDisputed) return $"{copy} (disputed)";

            return IsReplaced ? $"{copy} (replaced)" : copy;
        }
    }

    /// <summary>The rows as JSON, or as a table with these columns between the common ones.</summary>
    public static string Render(IEnumerable<ReservationRow> rows, bool json, params (string Name, Func<Resource, string?> Cell)[] columns)
    {
        if (json)
        {
            return ListingText.Json(rows.Select(row => row.Json));
        }

        var table = new TextTable(
            ["AGENT", "HOST", "ROLE", .. columns.Select(column => column.Name), "FRAMEWORK", "UNUSED_SINCE", "OWNER"]);
        foreach (var row in rows)
        {
            var cells = columns.Select(column => column.Cell(row.Resource) is { Length: > 0 } text ? text : "-");
            table.Add([row.Agent, row.Host, row.Resource.Role, .. cells, Cells.Of(row.Json, "framework_id"), row.UnusedSince, row.Owner]);
        }

        return table.Render();
    }
}
