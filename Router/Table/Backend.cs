using System.Globalization;
using System.Text;
using MesosOrleans.Router.Proxy.Http1;

namespace MesosOrleans.Router.Table;

/// <summary>One port of one copy, and what this router has learned about it.</summary>
internal sealed class Backend(CopyAddress address)
{
    private const long SuspicionMilliseconds = 5000;

    private long _suspectUntil;

    public CopyAddress Address => address;

    public string Authority { get; } = address.Host.Contains(':') ? $"[{address.Host}]:{address.Port}" : $"{address.Host}:{address.Port}";

    /// <summary>The same on every router, so that they all choose the same copy for a client.</summary>
    public ulong Hash { get; } = Affinity.HashOf(Encoding.UTF8.GetBytes(address.TaskId));

    /// <summary>The value of a sticky cookie, which reveals neither the task nor its address.</summary>
    public string Tag => field ??= Hash.ToString("x16", CultureInfo.InvariantCulture);

    public Http1Pool Pool { get; } = new();

    /// <summary>The copy has left the table.</summary>
    public bool IsWithdrawn { get; set; }

    public void RecordFailure(long now) => Volatile.Write(ref _suspectUntil, now + SuspicionMilliseconds);

    public void RecordSuccess() => Volatile.Write(ref _suspectUntil, 0);

    /// <summary>After a failure, only one caller in each period tries the copy, so few requests wait for a silent machine.</summary>
    public bool MayTry(long now)
    {
        var until = Volatile.Read(ref _suspectUntil);
        if (until == 0) return true;

        return until <= now && Interlocked.CompareExchange(ref _suspectUntil, now + SuspicionMilliseconds, until) == until;
    }
}
