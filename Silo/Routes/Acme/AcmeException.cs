using System.Text.Json.Nodes;

namespace MesosOrleans.Silo.Routes.Acme;

/// <summary>The authority has refused, or has not kept to the protocol.</summary>
internal sealed class AcmeException(string message, Exception? inner = null) : Exception(message, inner)
{
    private const string TypePrefix = "urn:ietf:params:acme:error:";
    private const int MaxDetailChars = 400;

    /// <summary>The problem's type (RFC 8555, section 6.7), such as <c>badNonce</c>.</summary>
    public string? Type { get; init; }

    /// <summary>How long the authority wants to be left alone.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>The detail may quote a page that the host has served, so it is cut to one short line.</summary>
    public static AcmeException Refusal(JsonNode? problem, TimeSpan? retryAfter = null)
    {
        var detail = (string?)problem?["detail"] ?? "it gave no reason";
        var line = string.Concat(detail.Take(MaxDetailChars).Select(letter => char.IsControl(letter) ? ' ' : letter));
        var type = ((string?)problem?["type"])?.Replace(TypePrefix, "", StringComparison.Ordinal);
        return new($"the authority refused: {line}") { Type = type, RetryAfter = retryAfter };
    }
}
