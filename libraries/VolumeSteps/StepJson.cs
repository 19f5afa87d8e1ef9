using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace MesosOrleans.VolumeSteps;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(StepOrder)), JsonSerializable(typeof(StepResult)), JsonSerializable(typeof(StepProgress))]
[JsonSerializable(typeof(ResticSnapshot[])), JsonSerializable(typeof(ResticLock)), JsonSerializable(typeof(ResticKey[]))]
[JsonSerializable(typeof(ResticNode)), JsonSerializable(typeof(ResticError))]
internal sealed partial class StepJson : JsonSerializerContext
{
    public static string Write<T>(T value) => JsonSerializer.Serialize(value, Of<T>());

    /// <summary>Returns null if the text is not such a value. A helper runs as its service's user, so it may report anything.</summary>
    public static T? Read<T>(string text)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(text, Of<T>());
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static JsonTypeInfo<T> Of<T>() => (JsonTypeInfo<T>)Default.GetTypeInfo(typeof(T))!;
}

/// <summary>An item of <c>restic snapshots --json</c>.</summary>
internal sealed record ResticSnapshot(
    [property: JsonPropertyName("short_id")] string ShortId, DateTimeOffset Time, string Hostname, string[]? Tags);

/// <summary>The output of <c>restic cat lock</c>.</summary>
internal sealed record ResticLock(DateTimeOffset Time, string Hostname);

/// <summary>An item of <c>restic key list --json</c>.</summary>
internal sealed record ResticKey(string Id, bool Current);

/// <summary>A line of <c>restic ls --json</c>.</summary>
internal sealed record ResticNode(string? Type, long Size);

/// <summary>The error with which a command with <c>--json</c> ends.</summary>
internal sealed record ResticError(string? Message);
