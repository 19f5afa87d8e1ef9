using System.Collections;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using MesosOrleans.Launcher;
using MesosOrleans.Linux;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.VolumeHelpers;

/// <summary>How a program is started, and who reads its output.</summary>
internal sealed record ChildOptions
{
    /// <summary>These replace the helper's own variables of the same names.</summary>
    public Dictionary<string, string> Variables { get; init; } = [];

    public string? Directory { get; init; }

    public int Input { get; init; } = SpawnOptions.NullDevice;

    /// <summary>Null sends the output to <see cref="OnOutput"/>.</summary>
    public int? Output { get; init; }

    /// <summary>Becomes the program's descriptor 3.</summary>
    public int Extra { get; init; } = SpawnOptions.NullDevice;

    /// <summary>Gets each line, on another thread.</summary>
    public Action<string> OnOutput { get; init; } = _ => { };

    /// <summary>Gets each line of the errors, on another thread.</summary>
    public Action<string> OnError { get; init; } = _ => { };

    /// <summary>The program is interrupted at the first line of its errors for which this is true.</summary>
    public Func<string, bool> IsHopeless { get; init; } = _ => false;
}

/// <summary>A running restic, rsync or tar.</summary>
internal sealed class ToolProcess
{
    private const int SigInt = 2, NotFound = 2, SignalMask = 0x7F, SignalBase = 128;

    /// <summary>A program can have an error for each of a million files.</summary>
    private const int MaxErrorLines = 200;

    private static readonly ConcurrentDictionary<int, bool> Running = [];
    private static volatile bool _isTerminated;

    private readonly int _pid;
    private readonly Task<int> _exit;
    private readonly List<string> _errors = [];

    private ToolProcess(int pid, SafeFileHandle? output, SafeFileHandle errors, ChildOptions options)
    {
        _pid = pid;
        Running[pid] = true;
        var reading = output is null ? Task.CompletedTask : OnThread(() => ReadLines(output, options.OnOutput));
        _exit = OnThread(() =>
        {
            ReadLines(errors, line => NoteError(line, options));
            reading.GetAwaiter().GetResult();
            var status = ProcessSpawner.WaitFor(pid) ?? SignalMask;
            Running.TryRemove(pid, out _);
            return (status & SignalMask) == 0 ? status >> 8 : SignalBase + (status & SignalMask);
        });
    }

    /// <summary>The first lines of its errors. Read them after its end.</summary>
    public IReadOnlyList<string> Errors => _errors;

    /// <summary>The line for which it was interrupted.</summary>
    public string? HopelessLine { get; private set; }

    public static ToolProcess Start(string[] words, ChildOptions options)
    {
        if (_isTerminated) throw new StepException("the step was ended");

        var errors = Pipe.Create();
        var output = options.Output is null ? Pipe.Create() : null;
        using var errorsEnd = errors.Writer;
        using var outputEnd = output?.Writer;
        var spawn = new SpawnOptions
        {
            Descriptors = [options.Input, options.Output ?? output!.WriteDescriptor, errors.WriteDescriptor, options.Extra],
            Directory = options.Directory,
            SearchesPath = true,
        };
        var error = ProcessSpawner.Start(words[0], words, EnvironmentWith(options.Variables), spawn, out var pid);
        if (error == NotFound)
            throw new StepException($"{words[0]} is not installed on this machine: run 'apt-get install {words[0]}' there");
        if (error != 0) throw new StepException($"{words[0]} could not start: {Marshal.GetPInvokeErrorMessage(error)}");

        return new(pid, output?.Reader, errors.Reader, options);
    }

    /// <summary>restic 0.14 removes its lock only on SIGINT. Returns whether any program was running.</summary>
    public static bool InterruptAll()
    {
        _isTerminated = true;
        var pids = Running.Keys;
        foreach (var pid in pids)
        {
            _ = Native.kill(pid, SigInt);
        }

        return pids.Count > 0;
    }

    public static Task<T> OnThread<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Returns its exit code, or 128 and the number of the signal that has ended it.</summary>
    public int Wait()
    {
        var code = _exit.GetAwaiter().GetResult();
        return _isTerminated ? throw new StepException("the step was ended") : code;
    }

    public bool EndsWithin(TimeSpan time) => Task.WaitAny([_exit], time) >= 0;

    /// <summary>Ends it, gently if it lets that happen soon.</summary>
    public void End()
    {
        Signal(SigInt);
        if (!EndsWithin(TimeSpan.FromSeconds(5))) Signal(Native.SigKill);
    }

    private static string[] EnvironmentWith(Dictionary<string, string> given)
    {
        var all = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().ToDictionary(one => $"{one.Key}", one => $"{one.Value}");
        all["LC_ALL"] = "C";
        foreach (var (name, value) in given)
        {
            all[name] = value;
        }

        return [.. all.Select(one => $"{one.Key}={one.Value}")];
    }

    private static bool ReadLines(SafeFileHandle pipe, Action<string> take)
    {
        using var reader = new StreamReader(new FileStream(pipe, FileAccess.Read, bufferSize: 0));
        while (reader.ReadLine() is { } line)
        {
            take(line);
        }

        return true;
    }

    private void NoteError(string line, ChildOptions options)
    {
        options.OnError(line);
        if (_errors.Count < MaxErrorLines) _errors.Add(line);
        if (HopelessLine is not null || !options.IsHopeless(line)) return;

        HopelessLine = line;
        Signal(SigInt);
    }

    private void Signal(int signal)
    {
        if (Running.ContainsKey(_pid)) _ = Native.kill(_pid, signal);
    }
}
