using System.Diagnostics.Metrics;
using MesosOrleans.Connection;

namespace MesosOrleans.Web;

internal static class TlsInstruments
{
    public const string MeterName = "MesosOrleans.Tls";

    /// <summary>Logs reloads, and publishes the time that the certificates have left.</summary>
    public static void ObserveTls(this WebApplication app, TlsIdentity? tls)
    {
        tls?.Files.Log = app.Services.GetRequiredService<ILogger<TlsIdentity>>();
        Publish(app.Services.GetRequiredService<IMeterFactory>(), tls, TimeProvider.System);
    }

    public static void Publish(IMeterFactory meters, TlsIdentity? tls, TimeProvider time)
    {
        var meter = meters.Create(MeterName);
        meter.CreateObservableGauge(
            "tls.certificate_remaining", () => Left(tls?.Own?.NotAfter), "s", "Time until this certificate expires. NaN without TLS.");
        meter.CreateObservableGauge(
            "tls.ca_remaining", () => Left(tls?.Files.Current.Authorities.Max(one => one.NotAfter)), "s",
            "Time until the last trusted CA expires. NaN without TLS.");

        double Left(DateTime? expires) => expires is { } at ? (at - time.GetUtcNow()).TotalSeconds : double.NaN;
    }
}
