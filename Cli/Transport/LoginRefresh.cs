using MesosOrleans.Api;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Hosting;

namespace MesosOrleans.Cli.Transport;

/// <summary>Lets the saved login follow new silos and a new CA. It learns of them only from a silo that it already trusts.</summary>
internal sealed class LoginRefresh(SecurityFolder login, TlsIdentity tls)
{
    public static readonly SiloRequest Request = new(HttpMethod.Get, "master/ca") { Timeout = TimeSpan.FromSeconds(10) };

    private readonly string _tagFile = login.In("trust_tag");

    public async Task Follow(SiloTransport transport, Uri silo, HttpResponseMessage response, CancellationToken cancel)
    {
        if (!response.Headers.TryGetValues(ApiHeaders.Trust, out var tags) || tags.First() == PrivateFile.ReadOrNull(_tagFile)) return;
        try
        {
            using var answer = await transport.SendTo(silo, Request, cancel);
            var trust = (await SiloAnswer.Of(answer, cancel)).Read<TrustAnswer>();
            // The address that has just worked may be a name or a load balancer.
            var masters = trust.Masters.Split(',').Union([$"{silo.Host}:{silo.Port}"]);
            PrivateFile.Write(login.Authority, trust.Authorities);
            login.WriteSettings([new("master", string.Join(',', masters))]);
            PrivateFile.Write(_tagFile, tags.First());
            tls.Files.Reload();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or HttpRequestException or CliException)
        {
            // The command itself has worked, and the next one tries again.
        }
    }
}
