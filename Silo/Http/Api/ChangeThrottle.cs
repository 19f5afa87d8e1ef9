using System.Threading.RateLimiting;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http.Api;

/// <summary>
/// Bounds the changes that one principal has in memory and in the scheduler's queue. Further ones wait with their bodies unread, and
/// <c>--max_open_per_client</c> bounds those.
/// </summary>
internal sealed class ChangeThrottle : IDisposable
{
    private const int Permits = 64, BytesPerPermit = 32 << 10;

    private readonly PartitionedRateLimiter<string> _limiter = PartitionedRateLimiter.Create<string, string>(principal =>
        RateLimitPartition.GetConcurrencyLimiter(principal, _ => new() { PermitLimit = Permits, QueueLimit = int.MaxValue }));

    public ValueTask<RateLimitLease> Enter(HttpContext http)
    {
        // The headers do not show how large a chunked or compressed body is.
        var isUnknown = http.Request is { ContentLength: null, Method: not "DELETE" }
            || http.Items.ContainsKey(MesosPipeline.CompressedBody);
        var permits = isUnknown ? Permits / 4 : Math.Min(Permits, 1 + ((http.Request.ContentLength ?? 0) / BytesPerPermit));
        return _limiter.AcquireAsync(http.Principal() ?? "", (int)permits, http.RequestAborted);
    }

    public void Dispose() => _limiter.Dispose();
}
