using MesosOrleans.Hosting;
using MesosOrleans.Launcher;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.ExternalContainerizer.Host;

/// <summary>
/// How a launch speaks to an agent that lets it stay with its container: a pipe, whose descriptor the agent says. A byte on it means that the container runs; then comes what <c>wait</c> would answer.
/// </summary>
internal sealed class LaunchReport
{
    private const string Variable = "MESOS_CONTAINERIZER_REPORT";
    private const int StandardOutput = 1;

    private readonly int _descriptor;
    private readonly FileStream _pipe;

    private LaunchReport(int descriptor) => (_descriptor, _pipe) = (descriptor, new FileStream(new(descriptor, ownsHandle: true), FileAccess.Write, 0));

    /// <summary>Null if who calls waits for the end of the call, as agents of Mesos 0.19 do.</summary>
    public static LaunchReport? Find()
    {
        if (!int.TryParse(Environment.GetEnvironmentVariable(Variable), out var descriptor)) return null;
        // Not for what this process starts.
        Environment.SetEnvironmentVariable(Variable, null);
        return new LaunchReport(descriptor);
    }

    /// <summary>Has another process of this program make the call in our place and stay; ends when the container runs, or will not.</summary>
    /// <param name="self">This program and its flags.</param>
    /// <param name="call">The command.</param>
    /// <returns>The exit status of the call.</returns>
    public static int ByAnother(IReadOnlyList<string> self, string call)
    {
        var (reports, report) = ChildProgram.Pipe();
        using var reader = new FileStream(new(reports, ownsHandle: true), FileAccess.Read, 0);
        Environment.SetEnvironmentVariable(Variable, $"{StandardOutput}");

        // The other process takes over the call, and so needs all that the agent has told this one.
        var inherited = ChildEnvironment.Containerizer.With("MESOS_*", "LIBPROCESS_*");
        var process = ChildProgram.Start([.. self, call], 0, report, 2, inherited);
        Native.close(report);
        return reader.ReadByte() >= 0 ? 0 : new Ending(ChildProgram.Await(process), false, null).ExitCode;
    }

    /// <returns>False if nobody hears it any more.</returns>
    public bool Runs() => Write([1]);

    /// <summary>If nobody hears it, <c>wait</c> will be asked.</summary>
    public void Ended(ContainerizerTermination termination) => Write(HostFrame.Of(ContainerizerTerminationCodec.Instance, termination));

    /// <summary>Canceled when nobody reads any more.</summary>
    public CancellationToken Unread() => CallStreams.Gone(_descriptor);

    private bool Write(ReadOnlySpan<byte> bytes)
    {
        try
        {
            _pipe.Write(bytes);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
