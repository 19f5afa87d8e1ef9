using System.Globalization;
using System.Text;

namespace MesosOrleans.Connection;

/// <summary>
/// .NET decodes an international name to Unicode, both in a TLS handshake and in <c>HttpRequest.Host</c>. Clients, certificates and
/// routes use its ASCII form.
/// </summary>
internal static class HostNames
{
    private static readonly IdnMapping Punycode = new() { AllowUnassigned = true };

    /// <summary>Undoes that decoding. A port after the name stays.</summary>
    public static string AsSent(string decoded)
    {
        if (Ascii.IsValid(decoded)) return decoded;

        var name = decoded.Split(':')[0];
        try
        {
            return Punycode.GetAscii(name) + decoded[name.Length..];
        }
        catch (ArgumentException)
        {
            // The client has sent something that is no host name, and so matches none.
            return decoded;
        }
    }
}
