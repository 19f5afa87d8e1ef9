using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace MesosOrleans.AgentHost.Joining;

/// <summary>Reads the <see cref="MembershipFacts"/> from an agent's security folder.</summary>
internal static class MembershipFiles
{
    public static MembershipFacts Read(SecurityFolder folder, JoinToken? token)
    {
        var node = NodeOfKey(folder);
        var authorities = ReadCertificates(folder.Authority);
        var certificate = ReadCertificates(folder.Certificate).FirstOrDefault();
        return new(
            folder.IsComplete, HasAuthority: authorities.Count > 0, HasKey: node is not null,
            HasLogin: node is not null && PrincipalOf(folder)?.EndsWith($"/{node}", StringComparison.Ordinal) == true,
            HasCertificate: certificate is not null && Certificates.NodeId(certificate.PublicKey) == node,
            WasRemoved: !File.Exists(folder.Key) && !File.Exists(folder.Certificate), IsEphemeral: File.Exists(folder.Ephemeral),
            Classify(token, folder, authorities));
    }

    private static GivenToken Classify(JoinToken? token, SecurityFolder folder, X509Certificate2Collection authorities)
    {
        if (token is null) return GivenToken.None;
        if (JoinClient.HasSeen(folder, token)) return GivenToken.Former;

        return authorities.Any(one => Certificates.Fingerprint(one) == token.Pin) ? GivenToken.Fresh : GivenToken.OfOtherAuthority;
    }

    private static string? NodeOfKey(SecurityFolder folder)
    {
        if (!File.Exists(folder.Key)) return null;

        try
        {
            using var key = folder.OpenKey();
            return Certificates.NodeId(new PublicKey(key));
        }
        catch (CredentialsException)
        {
            return null;
        }
    }

    private static string? PrincipalOf(SecurityFolder folder)
    {
        try
        {
            return CredentialsStore.ReadOne(folder.Credential, NullLogger.Instance).Principal;
        }
        catch (CredentialsException)
        {
            return null;
        }
    }

    private static X509Certificate2Collection ReadCertificates(string path)
    {
        try
        {
            return Certificates.Parse(PrivateFile.ReadOrNull(path) ?? "");
        }
        catch (CryptographicException)
        {
            return [];
        }
    }
}
