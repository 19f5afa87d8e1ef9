using System.Net.Sockets;
using System.Text;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Protocol;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.AgentHost.Volumes.Helpers;

/// <summary>Serves what one helper task asks at its door, apart from its streams.</summary>
/// <param name="executors">Sends the task's reports.</param>
/// <param name="volumes">Knows who has the volumes.</param>
/// <param name="container">The helper's.</param>
/// <param name="directories">The volumes that it has borrowed.</param>
/// <param name="time">The clock.</param>
internal sealed class HelperRequests(
    ExecutorService executors, VolumeAttachments volumes, ContainerId container, string[] directories, TimeProvider time)
{
    /// <summary>The scheduler stores each report, and a helper runs as its service's user, so their rate is bounded.</summary>
    private static readonly TimeSpan ReportPause = TimeSpan.FromMilliseconds(200);

    /// <summary>Returns when the door closes.</summary>
    public async Task Serve(HelperDoor door)
    {
        while (await door.AcceptRequest() is var (socket, request))
        {
            using var connection = socket;
            if (request.StartsWith(HelperProtocol.Report, StringComparison.Ordinal))
            {
                var data = Encoding.UTF8.GetBytes(request[HelperProtocol.Report.Length..]);
                executors.Step((machine, now, effects) => machine.Checks.HelperReported(container, [.. data], now, effects));
                await Answer(socket, HelperProtocol.Ok);
                await Task.Delay(ReportPause, time);
            }
            else
            {
                await Answer(socket, request == HelperProtocol.Alone ? await AwaitAlone(door.Closed) : "the agent knows no such request");
            }
        }
    }

    public async Task WhenAlone(CancellationToken cancel)
    {
        foreach (var directory in directories)
        {
            await volumes.WhenAlone(directory, container, cancel);
        }
    }

    private static async Task Answer(Socket socket, string line) =>
        await HelperDoor.Answer(socket, line).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task<string> AwaitAlone(CancellationToken closed)
    {
        await WhenAlone(closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return closed.IsCancellationRequested ? "the task has ended" : HelperProtocol.Ok;
    }
}
