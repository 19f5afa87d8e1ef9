using System.Globalization;

namespace MesosOrleans.Tests.Support;

/// <summary>For a program whose clock is slow until it is set right, as NTP does it while the program runs. Only the time of day is: what measures how long something takes is not touched.</summary>
public sealed class SlowClock
{
    /// <summary>Unless this is 0, libfaketime makes timed waits return at once, and each waiting thread of .NET spins.</summary>
    private const string MonotonicFix = "FAKETIME_FORCE_MONOTONIC_FIX";

    private readonly string _file;

    /// <param name="folder">Keeps the file that says how slow.</param>
    /// <param name="behind">How slow, to the second.</param>
    public SlowClock(string folder, TimeSpan behind)
    {
        _file = Path.Combine(folder, "clock");
        File.WriteAllText(_file, string.Create(CultureInfo.InvariantCulture, $"-{behind.TotalSeconds:0}"));
    }

    /// <summary>What the program has to be started with.</summary>
    public IReadOnlyDictionary<string, string> Variables => new Dictionary<string, string>
    {
        ["LD_PRELOAD"] = Library,
        ["FAKETIME_TIMESTAMP_FILE"] = _file,
        ["FAKETIME_CACHE_DURATION"] = "1",
        ["FAKETIME_DONT_FAKE_MONOTONIC"] = "1",
        [MonotonicFix] = "0",
    };

    /// <summary>The start of a command whose clock is off by a fixed number of seconds, such as <c>+600</c>.</summary>
    public static string[] Shifted(string seconds) =>
        ["env", $"LD_PRELOAD={Library}", $"FAKETIME={seconds}", "FAKETIME_DONT_FAKE_MONOTONIC=1", $"{MonotonicFix}=0"];

    private static string Library => Directory.EnumerateFiles(
        "/usr/lib", "libfaketimeMT.so.1", new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2 }).First();

    /// <summary>libfaketime leaves its shared memory behind when its process is killed.</summary>
    public static void CleanUpAfter(int pid) =>
        Array.ForEach([$"/dev/shm/faketime_shm_{pid}", $"/dev/shm/sem.faketime_sem_{pid}"], File.Delete);

    public void SetRight() => File.WriteAllText(_file, "+0");
}
