using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using MesosOrleans.Protocol;

namespace MesosOrleans.Machines;

/// <summary>
/// Runs named actions for an agent or a silo, each order at most once. An action outlives this process and leaves its exit code in a
/// file, because restarting the agent is a common action. It also runs when no file can be written, because so is freeing a full disk.
/// </summary>
/// <param name="programs">The actions.</param>
/// <param name="runs">Gets a directory for each run, with the files <c>pid</c>, <c>output</c> and <c>exit</c>.</param>
internal sealed class ActionRunner(ProgramDirectory programs, string runs)
{
    private const int RunsKept = 1000, TailBytes = 1024, Signalled = 128;

    private const string Script = $"""
        exec >/dev/null 2>&1
        mkdir -p -m 700 "$2" && echo $$ >"$2/pid" && true >"$2/output" && exec >"$2/output" 2>&1
        {ProgramDirectory.Command}
        code=$?
        echo $code >"$2/exit"
        exit $code
        """;

    private readonly Lock _gate = new();
    private readonly Dictionary<Guid, Task<ActionStatus>> _started = [];

    public ProgramDirectory Programs => programs;

    /// <summary>Starts the action unless this process has started it before. The task ends with the action.</summary>
    public Task<ActionStatus> Start(ActionOrder order)
    {
        lock (_gate)
        {
            return _started.TryGetValue(order.Id, out var run) ? run : _started[order.Id] = Task.Run(() => Run(order));
        }
    }

    public ActionStatus Status(Guid id)
    {
        lock (_gate)
        {
            if (_started.TryGetValue(id, out var run))
            {
                return run.IsCompleted ? run.Result : new(id, ActionOutcome.Running, "");
            }
        }

        // The shell writes the exit code before it ends, so look for the shell first. Its arguments rule out a reused PID.
        return Number(id, "pid") is { } pid && Tail($"/proc/{pid}/cmdline").Contains(id.ToString(), StringComparison.Ordinal)
            ? new(id, ActionOutcome.Running, "")
            : Describe(id, Number(id, "exit"));
    }

    private static string Tail(string file)
    {
        try
        {
            using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            stream.Position = Math.Max(0, stream.Length - TailBytes);
            using var reader = new StreamReader(stream, Encoding.UTF8);
            return reader.ReadToEnd().Trim();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    private async Task<ActionStatus> Run(ActionOrder order)
    {
        var request = ProcessRequests.Owned(ProcessKind.Action, Environment.UserName) with { Program = order.Action };
        if (LaunchGate.Validate(request, [.. programs.Names()]) is { } refusal)
        {
            return new(order.Id, ActionOutcome.Failed, refusal);
        }

        TryPrune();
        var start = programs.Prepare(Script, order.Action, order.Timeout);
        start.ArgumentList.Add(FileOf(order.Id, ""));
        start.Environment["ACTION_ID"] = order.Id.ToString();
        start.Environment["ACTION_MACHINE"] = order.Machine;
        start.Environment["ACTION_REASON"] = order.Reason.Replace('\0', ' ');
        try
        {
            using var process = Process.Start(start)!;
            await process.WaitForExitAsync();
            return Describe(order.Id, process.ExitCode);
        }
        catch (Win32Exception e)
        {
            return new(order.Id, ActionOutcome.Failed, $"could not be started: {e.Message}");
        }
    }

    private ActionStatus Describe(Guid id, int? code)
    {
        var lastLine = Tail(FileOf(id, "output")).Split('\n')[^1];
        return code switch
        {
            0 => new(id, ActionOutcome.Succeeded, "succeeded"),
            ProgramDirectory.TimedOut => new(id, ActionOutcome.Failed, "timed out and was killed"),
            // SIGHUP, SIGKILL and SIGTERM: a restart or a shutdown may have ended it.
            null or Signalled + 1 or Signalled + 9 or Signalled + 15 =>
                new(id, ActionOutcome.Unknown, "was interrupted, so its outcome is unknown"),
            _ => new(id, ActionOutcome.Failed, $"exited with {code}{(lastLine.Length > 0 ? ": " : "")}{lastLine}"),
        };
    }

    private bool TryPrune()
    {
        try
        {
            foreach (var old in new DirectoryInfo(runs).GetDirectories().OrderByDescending(run => run.LastWriteTimeUtc).Skip(RunsKept))
            {
                old.Delete(recursive: true);
            }

            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private int? Number(Guid id, string name) => int.TryParse(Tail(FileOf(id, name)), CultureInfo.InvariantCulture, out var n) ? n : null;

    private string FileOf(Guid id, string name) => Path.GetFullPath(Path.Combine(runs, id.ToString(), name));
}
