using System.Diagnostics.Metrics;
using System.Net;

namespace MesosOrleans.Metrics;

/// <summary>Counts the joins and the launches with secrets that a silo could not serve.</summary>
internal sealed class SecurityInstruments
{
    public const string MeterName = "MesosOrleans.Security";

    private const string Invalid = "invalid";
    private const string Unavailable = "unavailable";

    private static readonly Dictionary<HttpStatusCode, string> ReasonByStatus = new()
    {
        [HttpStatusCode.BadRequest] = Invalid,
        [HttpStatusCode.Forbidden] = "forbidden",
        [HttpStatusCode.Conflict] = "conflict",
        [HttpStatusCode.Gone] = "removed",
        [HttpStatusCode.ServiceUnavailable] = Unavailable,
    };

    private readonly Counter<long> _refusedJoins;

    public SecurityInstruments(IMeterFactory meters)
    {
        var meter = meters.Create(MeterName);
        _refusedJoins = meter.CreateCounter<long>(
            "joins.refused", null, $"Joins and check-ins that this silo refused, by reason: {string.Join(", ", ReasonByStatus.Values)}.");
        RefusedLaunches = meter.CreateCounter<long>(
            "secrets.refused_launches", null, "Tasks that were not launched because a secret was missing or could not be used.");

        // Prometheus sees a series rise only if it has seen it before.
        RefusedLaunches.Add(0);
        foreach (var reason in ReasonByStatus.Values)
        {
            _refusedJoins.Add(0, Reason(reason));
        }
    }

    public Counter<long> RefusedLaunches { get; }

    /// <param name="status">The HTTP status of the refusal.</param>
    public void CountRefusedJoin(int status)
    {
        var usual = status >= (int)HttpStatusCode.InternalServerError ? Unavailable : Invalid;
        _refusedJoins.Add(1, Reason(ReasonByStatus.GetValueOrDefault((HttpStatusCode)status, usual)));
    }

    private static KeyValuePair<string, object?> Reason(string reason) => new("reason", reason);
}
