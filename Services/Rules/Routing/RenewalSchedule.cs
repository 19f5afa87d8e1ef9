using System.Security.Cryptography.X509Certificates;
using MesosOrleans.Routing;

namespace MesosOrleans.Services;

/// <summary>The time in which an authority wants a certificate renewed.</summary>
internal sealed record RenewalWindow(DateTimeOffset Start, DateTimeOffset End);

/// <summary>What an authority has said about a certificate, and when it wants to be asked again. It may have said neither.</summary>
internal sealed record RenewalAdvice(RenewalWindow? Window, TimeSpan? RetryAfter);

/// <summary>
/// Decides when a certificate of ACME is due: at a random time in its authority's window (RFC 9773, section 4.2), or else when a third
/// of its life is left. Advice is soft state, and holds only for the version of the secret about which the authority was asked.
/// </summary>
internal sealed class RenewalSchedule
{
    private static readonly TimeSpan MinInterval = TimeSpan.FromMinutes(1), MaxInterval = TimeSpan.FromDays(1);
    private static readonly TimeSpan UsualInterval = TimeSpan.FromHours(6);

    private readonly Dictionary<string, Entry> _entries = [];

    public bool NeedsAdvice(RouteCertificate certificate, DateTimeOffset now) =>
        certificate.Pem is not null && (Find(certificate) is not { } entry || now >= entry.AskAt);

    /// <param name="certificate">What the authority was asked about.</param>
    /// <param name="advice">Without a window, the earlier one stays.</param>
    /// <param name="now">The time of the answer.</param>
    /// <param name="random">From 0 to 1. It picks the time in a new window.</param>
    public void Record(RouteCertificate certificate, RenewalAdvice advice, DateTimeOffset now, double random)
    {
        var interval = Math.Clamp((advice.RetryAfter ?? UsualInterval).Ticks, MinInterval.Ticks, MaxInterval.Ticks);
        var entry = Find(certificate) ?? new(certificate.Version);
        if (advice.Window is { } window && window != entry.Window)
        {
            entry = entry with { Window = window, RenewAt = window.Start + ((window.End - window.Start) * random) };
        }

        foreach (var unused in _entries.Where(one => now - one.Value.AskAt > MaxInterval).ToList()) _entries.Remove(unused.Key);

        _entries[certificate.Secret] = entry with { AskAt = now.AddTicks(interval) };
    }

    public bool IsDue(CertificateLookup lookup, string host, DateTimeOffset now)
    {
        if (lookup.Certificate.Pem is not { } pem || Find(lookup.Certificate)?.RenewAt is not { } renewAt)
        {
            return lookup.NeedsRenewal(host, now);
        }

        // A window that lies too late must leave time for failed orders.
        using var leaf = X509Certificate2.CreateFromPem(pem);
        return now >= renewAt || lookup.Check(host, now, (leaf.NotAfter - leaf.NotBefore) / 6) is not null;
    }

    private Entry? Find(RouteCertificate certificate) =>
        _entries.TryGetValue(certificate.Secret, out var entry) && entry.Version == certificate.Version ? entry : null;

    private sealed record Entry(long Version)
    {
        public RenewalWindow? Window { get; init; }

        public DateTimeOffset? RenewAt { get; init; }

        public DateTimeOffset AskAt { get; init; }
    }
}
