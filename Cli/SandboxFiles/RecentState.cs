using MesosOrleans.Cli.Cluster;
using MesosOrleans.Connection;

namespace MesosOrleans.Cli.SandboxFiles;

/// <summary>The cluster's state for the readers of several logs. They share one request, because the document is large.</summary>
internal sealed class RecentState(MasterHttp master, StateDocument first)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private Task<StateDocument> _latest = Task.FromResult(first);
    private long _askedAt = TimeProvider.System.GetTimestamp();

    /// <summary>Returns the last state that was read, while the masters do not answer.</summary>
    public Task<StateDocument> Read(CancellationToken cancel)
    {
        lock (_gate)
        {
            if (_latest.IsCompletedSuccessfully && TimeProvider.System.GetElapsedTime(_askedAt) >= MaxAge)
            {
                _askedAt = TimeProvider.System.GetTimestamp();
                _latest = ReadOr(_latest.Result, cancel);
            }

            return _latest;
        }
    }

    private async Task<StateDocument> ReadOr(StateDocument last, CancellationToken cancel)
    {
        try
        {
            return await master.State(cancel);
        }
        catch (Exception e) when (e is CliException or MasterUnreachableException)
        {
            return last;
        }
    }
}
