using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using Microsoft.Extensions.Logging;

namespace MesosOrleans.Frameworks;

/// <summary>The latest refusals that a framework's scheduler could not be told, for its page. A repeat is not logged again.</summary>
internal sealed partial class RefusedCalls(FrameworkId framework, TimeProvider time, ILogger log)
{
    private const int MaxKept = 10;

    /// <summary>Newest first.</summary>
    public ImmutableArray<RefusedCall> Latest { get; private set; } = [];

    public void Add(string reason)
    {
        reason = PeerText.OneLine(reason);
        var others = Latest.RemoveAll(call => call.Reason == reason);
        if (others.Length == Latest.Length)
        {
            LogRefused(log, framework, reason);
        }

        Latest = [new RefusedCall(time.GetUtcNow(), reason), .. others.Take(MaxKept - 1)];
    }

    [LoggerMessage(6210, LogLevel.Warning, "Refused a call of framework {Framework}: {Reason}")]
    private static partial void LogRefused(ILogger log, FrameworkId framework, string reason);
}
