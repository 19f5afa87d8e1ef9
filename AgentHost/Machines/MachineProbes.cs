using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Machines;

namespace MesosOrleans.AgentHost.Machines;

/// <summary>Runs the operator's probes and the built-in check of the work directory's disk.</summary>
internal sealed class MachineProbes(ProgramDirectory programs, string workDirectory, TimeSpan timeout, TimeProvider time)
{
    private const int MaxMessageLength = 200;
    private const string Disk = "disk";

    /// <summary>A probe on a hung disk cannot be killed, and a probe's child may keep its output open.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(6);

    private readonly Dictionary<string, Task<(ObservationLevel, string)>> _running = [];

    public async Task<ImmutableArray<Observation>> Run() =>
    [
        .. await Task.WhenAll(programs.Names().Select(name => Check($"probe:{name}", () => Probe(name)))
            .Prepend(Check(Disk, () => Task.Run(CheckDisk)))),
    ];

    public static bool IsDiskError(Observation seen) => seen is { Monitor: Disk, Level: ObservationLevel.Error };

    private static async Task<string> FirstLine(StreamReader output, CancellationToken cancel)
    {
        var (text, length) = (new char[MaxMessageLength], 0);
        try
        {
            while (length < text.Length && await output.ReadAsync(text.AsMemory(length), cancel) is > 0 and var read)
            {
                length += read;
            }

            await output.BaseStream.CopyToAsync(Stream.Null, cancel);
        }
        catch (OperationCanceledException)
        {
            // The probe has ended, and what it wrote has been read.
        }

        return new string(text, 0, length).Trim().Split('\n')[0].Trim();
    }

    private async Task<Observation> Check(string monitor, Func<Task<(ObservationLevel, string)>> start)
    {
        var run = _running.GetValueOrDefault(monitor) is { IsCompleted: false } hung ? hung : _running[monitor] = start();
        try
        {
            var (level, message) = await run.WaitAsync(timeout + Margin + Margin, time);
            return new() { Monitor = monitor, Level = level, Message = message };
        }
        catch (Exception e) when (e is TimeoutException or Win32Exception or IOException)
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
        start.RedirectStandardOutput = true;
        using var process = Process.Start(start)!;
        using var output = process.StandardOutput;
        using var ended = new CancellationTokenSource();
        var reading = FirstLine(output, ended.Token);
        await process.WaitForExitAsync();
        ended.CancelAfter(Margin);
        var line = await reading;
        return process.ExitCode switch
        {
            0 => (ObservationLevel.Ok, line),
            1 => (ObservationLevel.Error, line),
            ProgramDirectory.TimedOut => (ObservationLevel.Unknown, "timed out"),
            var code => (ObservationLevel.Unknown, $"exited with {code}{(line.Length > 0 ? ": " : "")}{line}"),
        };
    }
}
