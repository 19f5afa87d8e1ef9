using System.Collections.Immutable;
using System.Text.Json;

namespace MesosOrleans.Flags;

internal sealed record RegionAndZone(string Region, string Zone);

/// <summary>The flags about fault domains, and about the agents that only some frameworks are offered.</summary>
internal static class DomainFlags
{
    private const string Example = """{"fault_domain":{"region":{"name":"eu"},"zone":{"name":"eu-1"}}}""";
    private const int NameLengthMax = 255;

    public static readonly Flag<RegionAndZone?> Domain = Flag.Optional("domain",
        new FlagKind<RegionAndZone>("JSON", $"a region and a zone, for example {Example}", Parse),
        "Region and zone of this machine, as the JSON of Mesos's DomainInfo. All silos need the same region.");

    public static readonly Flag<bool> RequireAgentDomain =
        Flag.Bool("require_agent_domain", false, "Refuses new agents that have no --domain.");

    public static readonly Flag<bool> FilterGpuResources = Flag.Bool("filter_gpu_resources", true,
        "Offers agents that assign GPUs only to frameworks with the capability GPU_RESOURCES.");

    public static readonly ImmutableArray<Flag> OfSilo = [Domain, RequireAgentDomain, FilterGpuResources];

    public static string? Validate(FlagValues values) => values.Get(RequireAgentDomain) && values.Get(Domain) is null
        ? "--require_agent_domain needs --domain, because a silo without a domain admits no agent that has one"
        : null;

    private static RegionAndZone Parse(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            var domain = Member(document.RootElement, "fault_domain", of: 1);
            return new(Name(Member(domain, "region", of: 2)), Name(Member(domain, "zone", of: 2)));
        }
        catch (JsonException)
        {
            throw Bad();
        }

        JsonElement Member(JsonElement parent, string name, int of) =>
            parent.ValueKind == JsonValueKind.Object && parent.GetPropertyCount() == of && parent.TryGetProperty(name, out var member)
                ? member
                : throw Bad();

        string Name(JsonElement part) => Member(part, "name", of: 1) is { ValueKind: JsonValueKind.String } name
            && name.GetString() is { Length: > 0 and <= NameLengthMax } value ? value : throw Bad();

        FormatException Bad() => new($"'{text}' is not a domain: expected exactly a region and a zone, for example {Example}");
    }
}
