namespace MesosOrleans.Authentication;

/// <summary>The <c>Authorization</c> header of Bearer authentication (RFC 6750): a session at a silo, a pass (<c>AgentPass</c>) at an agent.</summary>
public static class BearerHeader
{
    private const string Scheme = "Bearer ";

    /// <summary>The token that it shows; null if it is missing or of another scheme.</summary>
    public static string? Read(string? header) =>
        header is not null && header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? header[Scheme.Length..].Trim() : null;

    /// <summary>The header that shows a token.</summary>
    public static string Write(string token) => Scheme + token;
}
