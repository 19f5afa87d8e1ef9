using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.AgentHost.Volumes.Csi;
using MesosOrleans.Machines;

namespace MesosOrleans.AgentHost.Machines;

/// <summary>Runs the operator's probes and the built-in checks of the work directory's disk and the external volumes.</summary>
internal sealed class MachineProbes(
    TaskLauncherClient launcher, ProgramDirectory programs, string workDirectory, TimeSpan timeout, TimeProvider time,
    CsiMountCheck? mounts = null)
{
    private const int MaxMessageLength = 200, MaxOutputBytes = 4 * MaxMessageLength, Signalled = 128;
    private const string Disk = "disk";

    /// <summary>The wait ends this long after the timeout, because a probe on a hung disk cannot be killed.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(12);

    private readonly Dictionary<string, Task<(ObservationLevel, string)>> _running = [];

    public async Task<ImmutableArray<Observation>> Run()
    {
        List<Task<Observation>> checks = [Check(Disk, () => Task.Run(CheckDisk))];
        checks.AddRange(programs.Names().Select(name => Check($"probe:{name}", () => Probe(name))));
        if (mounts is not null) checks.Add(mounts.Run());

        return [.. await Task.WhenAll(checks)];
    }

    public static bool IsDiskError(Observation seen) => seen is { Monitor: Disk, Level: ObservationLevel.Error };

    private static string FirstLine(string output) => output[..Math.Min(output.Length, MaxMessageLength)].Trim().Split('\n')[0].Trim();

    private async Task<Observation> Check(string monitor, Func<Task<(ObservationLevel, string)>> start)
    {
        var run = _running.GetValueOrDefault(monitor) is { IsCompleted: false } hung ? hung : _running[monitor] = start();
        try
        {
            var (level, message) = await run.WaitAsync(timeout + Margin, time);
            return new() { Monitor = monitor, Level = level, Message = message };
        }
        catch (Exception e) when (e is TimeoutException or LaunchFailedException or IOException)
        {
            return new() { Monitor = monitor, Level = ObservationLevel.Unknown, Message = e.Message };
        }
    }

    private (ObservationLevel, string) CheckDisk() =>
        DiskSpace.IsReadOnly(workDirectory) ? (ObservationLevel.Error, "the disk of the work directory is read-only")
        : DiskSpace.IsFull(workDirectory) ? (ObservationLevel.Error, "the disk of the work directory is full")
        : (ObservationLevel.Ok, "");

    private async Task<(ObservationLevel, string)> Probe(string name)
    {
        var start = programs.Prepare($"exec {ProgramDirectory.Command} 2>&1", name, timeout);
        var runner = new ProgramClient(launcher, start.Environment.ToDictionary(variable => variable.Key, variable => variable.Value!));
        string[] argv = [start.FileName, .. start.ArgumentList];
        var (exit, output, _) = await runner.Capture(argv, start.WorkingDirectory, "", MaxOutputBytes, CancellationToken.None);
        var line = FirstLine(output);
        return (exit.ExitCode ?? Signalled + exit.Signal) switch
        {
            null => (ObservationLevel.Unknown, exit.Message),
            0 => (ObservationLevel.Ok, line),
            1 => (ObservationLevel.Error, line),
            ProgramDirectory.TimedOut => (ObservationLevel.Unknown, "timed out"),
            var code => (ObservationLevel.Unknown, $"exited with {code}{(line.Length > 0 ? ": " : "")}{line}"),
        };
    }
}
