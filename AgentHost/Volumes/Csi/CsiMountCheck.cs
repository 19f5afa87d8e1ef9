using System.Runtime.InteropServices;
using MesosOrleans.FileTrees;
using MesosOrleans.Machines;

namespace MesosOrleans.AgentHost.Volumes.Csi;

/// <summary>
/// Finds the mounts that fail or hang, as after the crash of a FUSE daemon or the loss of a file server. It reports a warning, because an
/// error would take every machine of one file server out of service.
/// </summary>
internal sealed class CsiMountCheck(CsiUseTable uses, TimeProvider time)
{
    private const int NoSuchFile = 2, AccessDenied = 13;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>A call on a hung mount cannot be cancelled, so each mount has at most one.</summary>
    private Dictionary<CsiUse, Task<string?>> _calls = [];

    /// <summary>One run must end before the next begins.</summary>
    public async Task<Observation> Run()
    {
        var mounted = uses.Where(use => use is { IsEnded: false, Record: { Step: CsiStep.Publish, CallDeadline: null } });
        _calls = mounted.ToDictionary(use => use, CallOf);
        var results = await Task.WhenAll(mounted.Select(Describe));
        var dead = results.OfType<string>().Distinct().Order(StringComparer.Ordinal).ToList();
        return new()
        {
            Monitor = AgentConditions.MountsMonitor,
            Level = dead.Count > 0 ? ObservationLevel.Warning : ObservationLevel.Ok,
            Message = string.Join("; ", dead),
        };
    }

    /// <summary>A file server may refuse root, and a publication that has failed has no target. Neither is a dead mount.</summary>
    private static string? FindFailure(string target)
    {
        if (FileStatusStore.Of(target) is not null) return null;

        var error = Marshal.GetLastPInvokeError();
        return error is NoSuchFile or AccessDenied ? null : Marshal.GetPInvokeErrorMessage(error);
    }

    private Task<string?> CallOf(CsiUse use)
    {
        if (_calls.GetValueOrDefault(use) is { IsCompleted: false } hung) return hung;

        return Task.Factory.StartNew(
            () => FindFailure(use.Record.Target), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    private async Task<string?> Describe(CsiUse use)
    {
        try
        {
            return await _calls[use].WaitAsync(Timeout, time) is { } failure ? $"{use.Volume}: {failure}" : null;
        }
        catch (TimeoutException)
        {
            return $"{use.Volume}: it does not answer";
        }
    }
}
