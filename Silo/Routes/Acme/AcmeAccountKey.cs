using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace MesosOrleans.Silo.Routes.Acme;

/// <summary>The credentials of an account that the operator has at the authority.</summary>
internal sealed record ExternalAccount(string KeyId, byte[] Key);

/// <summary>The key of an ACME account, which signs requests as JSON Web Signatures (RFC 7515) with ES256.</summary>
internal sealed class AcmeAccountKey : IDisposable
{
    private readonly ECDsa _key = ECDsa.Create();

    public AcmeAccountKey(string pem) => _key.ImportFromPem(pem);

    /// <summary>RFC 7638.</summary>
    public string Thumbprint => Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(PublicKey().ToJsonString())));

    public static string CreatePem()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return key.ExportPkcs8PrivateKeyPem();
    }

    /// <param name="url">Where the request goes.</param>
    /// <param name="nonce">The authority's latest.</param>
    /// <param name="account">Null for the request that asks for the account.</param>
    /// <param name="payload">Null for a read.</param>
    public string Sign(Uri url, string nonce, Uri? account, JsonObject? payload)
    {
        var header = new JsonObject { ["alg"] = "ES256", ["nonce"] = nonce, ["url"] = url.OriginalString };
        if (account is null) header["jwk"] = PublicKey();
        else header["kid"] = account.OriginalString;

        return Envelope(header, payload, data => _key.SignData(data, HashAlgorithmName.SHA256)).ToJsonString();
    }

    /// <summary>Proves that the owner of the external account vouches for this key (RFC 8555, section 7.3.4).</summary>
    public JsonObject Bind(ExternalAccount external, Uri newAccountUrl)
    {
        var header = new JsonObject { ["alg"] = "HS256", ["kid"] = external.KeyId, ["url"] = newAccountUrl.OriginalString };
        return Envelope(header, PublicKey(), data => HMACSHA256.HashData(external.Key, data));
    }

    public void Dispose() => _key.Dispose();

    private static JsonObject Envelope(JsonObject header, JsonObject? payload, Func<byte[], byte[]> sign)
    {
        var encodedHeader = Encode(header);
        var encodedPayload = payload is null ? "" : Encode(payload);
        var signature = sign(Encoding.ASCII.GetBytes($"{encodedHeader}.{encodedPayload}"));
        return new()
        {
            ["protected"] = encodedHeader,
            ["payload"] = encodedPayload,
            ["signature"] = Base64Url.EncodeToString(signature),
        };
    }

    private static string Encode(JsonObject value) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(value.ToJsonString()));

    /// <summary>The thumbprint needs the members in this order.</summary>
    private JsonObject PublicKey()
    {
        var point = _key.ExportParameters(includePrivateParameters: false).Q;
        return new()
        {
            ["crv"] = "P-256",
            ["kty"] = "EC",
            ["x"] = Base64Url.EncodeToString(point.X),
            ["y"] = Base64Url.EncodeToString(point.Y),
        };
    }
}
