using System.Text.Json.Nodes;

namespace MesosOrleans.Cli.Services;

/// <summary>A definition from a file or from flags.</summary>
/// <param name="Definition">What the silos read.</param>
/// <param name="Locate">Says where the user gave the field at a path.</param>
internal sealed record DefinitionInput(JsonNode Definition, Func<string, string> Locate)
{
    /// <summary>The values of a Compose file's secrets, by the names under which they are stored.</summary>
    public IReadOnlyDictionary<string, byte[]> Secrets { get; init; } = new Dictionary<string, byte[]>();
}
