using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.VolumeHelpers;

/// <summary>The helper's side of <see cref="HelperProtocol"/>.</summary>
internal sealed class AgentDoor
{
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Each report is a status update that the scheduler stores.</summary>
    private const int PercentStep = 5;

    private StepProgress _reported = new();

    /// <summary>Returns a blocking socket that leads to the other side.</summary>
    public static Socket OpenStream(TimeSpan timeout) => Ask(HelperProtocol.Stream, timeout, "the other side has not connected");

    /// <summary>Has the scheduler stop the copy, and returns when nothing else uses the volumes. The scheduler bounds the wait.</summary>
    public static void AwaitStop()
    {
        Send(new StepProgress { WantsStop = true });
        Ask(HelperProtocol.Alone, Timeout.InfiniteTimeSpan, "the agent has not confirmed the copy's stop").Dispose();
    }

    public void ReportPercent(string line)
    {
        if (ResticOutput.Percent(line) is { } percent) Report(new() { Percent = percent / PercentStep * PercentStep });
    }

    /// <summary>A restarted agent takes no reports, which is no reason to fail.</summary>
    public void Report(StepProgress progress)
    {
        if (progress == _reported) return;

        _reported = progress;
        try
        {
            Send(progress);
        }
        catch (StepException e)
        {
            Console.WriteLine(e.Message);
        }
    }

    private static void Send(StepProgress progress) =>
        Ask(HelperProtocol.Report + StepJson.Write(progress), ReportTimeout, "the agent has not taken a report").Dispose();

    private static Socket Ask(string request, TimeSpan timeout, string failure)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            socket.Connect(IPAddress.Loopback, int.Parse(Variable(HelperProtocol.PortVariable), CultureInfo.InvariantCulture));
            socket.Send(Encoding.UTF8.GetBytes($"{Variable(HelperProtocol.SecretVariable)}\n{request}\n"));
            var answer = socket.Poll(timeout, SelectMode.SelectRead) ? ReadLine(socket) : "";
            if (answer == HelperProtocol.Ok) return socket;

            failure = answer == "" ? failure : answer;
        }
        catch (SocketException e)
        {
            failure += $": {e.Message}";
        }

        socket.Dispose();
        throw new StepException(failure);
    }

    private static string Variable(string name) =>
        Environment.GetEnvironmentVariable(name) ?? throw new StepException($"{name} is not set");

    /// <summary>Reads byte by byte, because what follows the line is for another program.</summary>
    private static string ReadLine(Socket socket)
    {
        List<byte> line = [];
        var next = new byte[1];
        while (socket.Receive(next) == 1 && next[0] != '\n')
        {
            line.Add(next[0]);
        }

        return Encoding.UTF8.GetString([.. line]);
    }
}
