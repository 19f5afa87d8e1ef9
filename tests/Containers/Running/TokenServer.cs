using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MesosOrleans.Tests.Support;

namespace MesosOrleans.Tests.Containers.Running;

/// <summary>The authorization service of a registry. It gives one login a signed token for pulling <c>app</c>.</summary>
internal sealed class TokenServer : IDisposable
{
    private readonly HttpListener _listener = new();

    public TokenServer(string folder, string basicLogin)
    {
        var (realm, now) = ($"http://127.0.0.1:{FreePorts.Next()}/", TimeProvider.System.GetUtcNow());
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        File.WriteAllText(folder + "/token.pem", certificate.ExportCertificatePem());
        var header = Encode($$"""{"typ":"JWT","alg":"ES256","x5c":["{{Convert.ToBase64String(certificate.RawData)}}"]}""");
        var signed = header + "." + Encode($$"""
            {"iss":"test","aud":"test","exp":{{now.AddDays(1).ToUnixTimeSeconds()}},
             "access":[{"type":"repository","name":"app","actions":["pull"]}]}
            """);
        var signature = Base64Url.EncodeToString(key.SignData(Encoding.UTF8.GetBytes(signed), HashAlgorithmName.SHA256));
        Setting = $$"""auth: { token: { realm: "{{realm}}", service: test, issuer: test, rootcertbundle: "{{folder}}/token.pem" } }""";
        _listener.Prefixes.Add(realm);
        _listener.Start();
        _ = Serve("Basic " + basicLogin, Encoding.UTF8.GetBytes($$"""{"token":"{{signed}}.{{signature}}"}"""));
    }

    /// <summary>The line for the registry's configuration.</summary>
    public string Setting { get; }

    public void Dispose() => _listener.Close();

    private static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));

    private async Task Serve(string authorization, byte[] token)
    {
        while (_listener.IsListening)
        {
            var context = await _listener.GetContextAsync();
            using var response = context.Response;
            if (context.Request.Headers["Authorization"] == authorization) await response.OutputStream.WriteAsync(token);
            else response.StatusCode = 401;
        }
    }
}
