using System.Diagnostics;
using System.Globalization;

namespace MesosOrleans.Bench.Peers;

/// <summary>A service in the terms that both sides understand. A new <paramref name="Version"/> replaces all copies.</summary>
/// <param name="Name">The service's ID.</param>
/// <param name="Command">A shell command. With a check, it serves <see cref="HealthPath"/> on <c>$PORT</c>.</param>
/// <param name="Copies">The number of copies.</param>
/// <param name="HasCheck">Whether the copies have a port and an HTTP check.</param>
/// <param name="Version">The value of an environment variable.</param>
internal sealed record PeerService(string Name, string Command, int Copies, bool HasCheck, int Version = 1)
{
    public const string HealthPath = "/ok";

    public const int CheckIntervalSeconds = 1, MinHealthySeconds = 1;

    /// <summary>An update stops this many copies at a time, and starts no extra ones.</summary>
    public int MaxParallel => Math.Max(Copies / 4, 1);
}

internal sealed record ServiceFigures(double RunningSeconds, double UpdateSeconds, double ReplaceSeconds);

/// <summary>Times the services of one side. Each copy appends its PID to a file, so neither side's reporting delay counts.</summary>
internal sealed class PeerServices(IPeer peer, int copies)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    private readonly string _started = Path.GetFullPath("started");

    public async Task<ServiceFigures> Measure()
    {
        await File.WriteAllTextAsync(_started, "");
        await File.WriteAllTextAsync(PeerService.HealthPath[1..], "ok");
        var server = $"exec busybox httpd -f -p 127.0.0.1:$PORT -h {Environment.CurrentDirectory}";
        var web = new PeerService("web", server, Math.Max(copies / 5, 1), HasCheck: true);
        await peer.Deploy(web).WaitAsync(PeerTurn.StepTimeout);
        var update = await PeerTurn.Time(() => peer.Deploy(web with { Version = 2 }), 1);

        var begin = Stopwatch.GetTimestamp();
        var deployment = peer.Deploy(new PeerService("many", $"echo $$ >> {_started}; exec sleep 100000", copies, HasCheck: false));
        var running = Started(copies);
        await await Task.WhenAny(running, deployment).WaitAsync(PeerTurn.StepTimeout);
        var seconds = Stopwatch.GetElapsedTime(begin, await running).TotalSeconds;
        await deployment.WaitAsync(PeerTurn.StepTimeout);

        var replacements = new List<double>();
        for (var killed = 0; killed < Math.Min(PeerTurn.Repetitions, copies); killed++)
        {
            replacements.Add(await Replace(killed).WaitAsync(PeerTurn.StepTimeout));
        }

        return new(seconds, update, PeersReport.Median(replacements));
    }

    private async Task<double> Replace(int copy)
    {
        // The work that follows the previous start is not to delay this one.
        await Task.Delay(TimeSpan.FromSeconds(1));
        var pids = await File.ReadAllLinesAsync(_started);
        var begin = Stopwatch.GetTimestamp();
        _ = Launcher.Native.kill(int.Parse(pids[copy], CultureInfo.InvariantCulture), Launcher.Native.SigKill);
        return Stopwatch.GetElapsedTime(begin, await Started(pids.Length + 1)).TotalSeconds;
    }

    /// <summary>Returns the timestamp at which that many copies had started.</summary>
    private async Task<long> Started(int count)
    {
        while (File.ReadAllBytes(_started).AsSpan().Count((byte)'\n') < count)
        {
            await Task.Delay(PollInterval);
        }

        return Stopwatch.GetTimestamp();
    }
}
