using System.Text.Json;

namespace MesosOrleans.Security;

/// <summary>What a provider says about a person: in its ID token, and in the answer of its UserInfo endpoint.</summary>
/// <param name="sources">JSON objects. The first that has a claim counts.</param>
internal sealed class SignOnClaims(params JsonElement[] sources)
{
    public const string Groups = "groups";

    private const string Email = "email", EmailVerified = "email_verified";
    private const int MaxShownGroups = 10;

    public string? Subject => Text("sub");

    /// <summary>Whether the UserInfo endpoint could add nothing that a login needs.</summary>
    public bool IsComplete(StoredProvider provider) => HasGroups(provider) && NameOf(provider) is not null;

    public bool HasGroups(StoredProvider provider) =>
        Find(provider.GroupsClaim) is not null && (provider.GroupsClaim != Email || Find(EmailVerified) is not null);

    public ProviderIdentity Identify(StoredProvider provider) => new(Subject!, NameOf(provider) ?? Subject!, GroupsOf(provider));

    public string? Text(string claim) => Find(claim) is { ValueKind: JsonValueKind.String } value ? value.GetString() : null;

    /// <summary>Tells a person without rights what the provider has sent, which is what an operator needs to know.</summary>
    public string DescribeRefusal(StoredProvider provider)
    {
        var claim = provider.GroupsClaim;
        var groups = GroupsOf(provider);
        if (groups.Length > 0)
        {
            var rest = groups.Length > MaxShownGroups ? $" and {groups.Length - MaxShownGroups} more" : "";
            return $"None of your groups has rights in this cluster: {string.Join(", ", groups.Take(MaxShownGroups))}{rest}. "
                + "Ask an operator to run 'mesos sso map'.";
        }

        if (Find($"_claim_names.{claim}") is not null)
        {
            return "You are in too many groups, so the provider has sent none. Ask an operator to limit the groups that it sends.";
        }

        if (claim == Email && Text(Email) is not null)
        {
            return Find(EmailVerified) is null
                ? $"The provider sends no claim '{EmailVerified}', so your email address gives no rights. Ask an operator to add it."
                : "The provider has not verified your email address, so it gives no rights.";
        }

        var sent = sources.SelectMany(source => source.EnumerateObject()).Select(field => field.Name).Distinct();
        return $"The provider names no group of yours in the claim '{claim}'. It has sent these claims: {string.Join(", ", sent)}. "
            + "Ask an operator to check your groups, and --groups_claim and --scopes of 'mesos sso set'.";
    }

    /// <summary>A path leads into nested objects, and each of its names may hold dots itself, as a URL or a client's ID does.</summary>
    private static JsonElement? FindIn(JsonElement source, string path)
    {
        if (source.ValueKind != JsonValueKind.Object) return null;
        if (source.TryGetProperty(path, out var value)) return value.ValueKind == JsonValueKind.Null ? null : value;

        for (var dot = path.IndexOf('.'); dot >= 0; dot = path.IndexOf('.', dot + 1))
        {
            if (source.TryGetProperty(path[..dot], out var inner) && FindIn(inner, path[(dot + 1)..]) is { } found) return found;
        }

        return null;
    }

    /// <summary>Zitadel maps each role to the organizations that have granted it. A role with false or with nothing is not held.</summary>
    private static bool IsHeld(JsonProperty role) =>
        role.Value.ValueKind == JsonValueKind.True || (role.Value.ValueKind == JsonValueKind.Object && role.Value.GetPropertyCount() > 0);

    private JsonElement? Find(string claim) => sources.Select(source => FindIn(source, claim)).FirstOrDefault(value => value is not null);

    /// <summary>Some providers send the answer as a text.</summary>
    private bool SaysEmailIsVerified(bool answer) =>
        bool.TryParse(Find(EmailVerified)?.ToString(), out var isVerified) && isVerified == answer;

    private string? NameOf(StoredProvider provider)
    {
        string[] claims = provider.NameClaim is { } chosen ? [chosen] : ["preferred_username", Email];
        var usable = claims.Where(claim => claim != Email || !SaysEmailIsVerified(false));
        return usable.Select(Text).FirstOrDefault(name => !string.IsNullOrEmpty(name));
    }

    private string[] GroupsOf(StoredProvider provider)
    {
        if (provider.GroupsClaim == Email && !SaysEmailIsVerified(true)) return [];
        if (Find(provider.GroupsClaim) is not { } value) return [];
        if (value.ValueKind == JsonValueKind.Object) return [.. value.EnumerateObject().Where(IsHeld).Select(role => role.Name)];

        // Some providers send a single group without a list.
        JsonElement[] items = value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray()] : [value];
        return [.. items.Where(item => item.ValueKind is JsonValueKind.String or JsonValueKind.Number).Select(item => item.ToString())];
    }
}
