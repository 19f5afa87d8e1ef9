using System.Text;
using System.Text.Json.Nodes;

namespace MesosOrleans.ExternalContainerizer.Docker;

/// <summary>The credentials for one registry. This is not a record, so that printing it shows no secret.</summary>
internal sealed class RegistryLogin(string server, string user, string password, string? identityToken, string? registryToken = null)
{
    /// <summary>The value of the engine's header X-Registry-Auth.</summary>
    public string ToHeader()
    {
        var json = new JsonObject { ["username"] = user, ["password"] = password, ["serveraddress"] = server };
        if (identityToken is not null) json["identitytoken"] = identityToken;
        if (registryToken is not null) json["registrytoken"] = registryToken;
        return Base64(json.ToJsonString()).Replace('+', '-').Replace('/', '_');
    }

    /// <summary>The text of skopeo's <c>--authfile</c>.</summary>
    public string ToAuthFile(string registry)
    {
        var entry = new JsonObject { ["auth"] = Base64($"{user}:{password}"), ["identitytoken"] = identityToken };
        return new JsonObject { ["auths"] = new JsonObject { [registry] = entry } }.ToJsonString();
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
