using System.Security.Cryptography.X509Certificates;
using MesosOrleans.Cli.Services;

namespace MesosOrleans.Cli.Doctor;

internal static class CertificateChecks
{
    private static readonly TimeSpan WarningTime = TimeSpan.FromDays(14);

    public static Finding Expiry(string what, X509Certificate2 certificate, DateTimeOffset now)
    {
        const string Advice = "replace the file; in a cluster from 'mesos init', the program's log says why it does not renew";
        var (left, end) = (certificate.NotAfter - now, DefinitionText.Time(certificate.NotAfter));
        // A short-lived certificate is always close to its end. The cluster backdates those that it issues by an hour.
        var lifetime = certificate.NotAfter - certificate.NotBefore - TimeSpan.FromHours(1);
        return left <= TimeSpan.Zero ? new("tls", Verdict.Bad, $"{what} expired at {end}", Advice)
            : left < WarningTime && left < lifetime / 5 ? new("tls", Verdict.Warning, $"{what} expires at {end}", Advice)
            : new("tls", Verdict.Good, $"{what} is valid until {end}");
    }
}
