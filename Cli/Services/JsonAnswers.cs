using System.Text.Json;
using MesosOrleans.Cli.Listings;

namespace MesosOrleans.Cli.Services;

/// <summary>Reads the answers of <c>/v2</c>, in which an unset field is absent or null.</summary>
internal static class JsonAnswers
{
    public static JsonElement? Field(this JsonElement row, string name) =>
        row.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;

    public static string? Text(this JsonElement row, string name) => row.Field(name)?.ToString();

    public static string Cell(this JsonElement row, string name) => Cells.Of(row, name);

    public static int Count(this JsonElement row, string name) => row.Field(name)?.GetInt32() ?? 0;

    public static bool Is(this JsonElement row, string name) => row.Field(name)?.ValueKind == JsonValueKind.True;

    public static JsonElement[] Items(this JsonElement row, string name) => [.. Cells.Items(row, name)];

    public static DateTimeOffset? Time(this JsonElement row, string name) => row.Field(name)?.GetDateTimeOffset();
}
