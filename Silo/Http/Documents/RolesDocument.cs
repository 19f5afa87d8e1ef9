using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace MesosOrleans.Http;

/// <summary><c>/master/roles.json</c> (Mesos 0.19 <c>src/master/http.cpp:545</c>); the keys are in sorted order.</summary>
public sealed record RolesDocument(ImmutableArray<RoleDocument> Roles);

/// <summary>One role: whose frameworks there are, and what they hold together.</summary>
public sealed record RoleDocument(ImmutableArray<string> Frameworks, string Name, ResourcesDocument Resources, double Weight)
{
    // Mesos 1.x has these in /roles, as sums over the role and its descendants.
    public IReadOnlyDictionary<string, double>? Allocated { get; init; }

    public IReadOnlyDictionary<string, double>? Offered { get; init; }

    public IReadOnlyDictionary<string, double>? Reserved { get; init; }

    public QuotaDocument? Quota { get; init; }
}

public sealed record QuotaDocument(
    string Role, IReadOnlyDictionary<string, double> Guarantee, IReadOnlyDictionary<string, double> Limit,
    IReadOnlyDictionary<string, double> Consumed);

public sealed record WeightDocument(string Role, double Weight);

/// <summary>The reflection-free JSON of these.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(RolesDocument))]
[JsonSerializable(typeof(WeightDocument[]))]
[JsonSerializable(typeof(JsonElement))]
public sealed partial class RolesJson : JsonSerializerContext;
