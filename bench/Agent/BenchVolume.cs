using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using MesosOrleans.Flags;

namespace MesosOrleans.Bench;

/// <summary>A service with a volume of random files, on a cluster with TLS and two agents.</summary>
internal sealed class BenchVolume(HttpClient http, string folder, FlagValues flags, CancellationToken cancel)
{
    private static readonly Flag<int> Size = Flag.Integer("megabytes", 2000, "The size of all files.", min: 1).FromCommandLineOnly();
    private static readonly Flag<int> Files = Flag.Integer("files", 2000, "The number of files.", min: 1).FromCommandLineOnly();

    public static readonly Flag<int> Runs = Flag.Integer("runs", 3, "Number of turns.", min: 1).FromCommandLineOnly();

    public static readonly Flag[] Flags = [Size, Files, Runs];

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private int _starts = 1;

    /// <summary>For the bench's own files. The service's user can write there.</summary>
    public string Folder => folder;

    public static async Task<JsonObject> Run(FlagValues flags, Func<BenchVolume, Task<JsonObject>> measure, CancellationToken cancel)
    {
        using var security = new BenchSecurity(isOn: true);
        await using var silos = await BenchSilos.Start(security: security);
        await using var agents = await BenchAgents.Real(silos.Masters, 2, BenchAgents.Each, ["posix/cpu", "posix/mem"], cancel, security);
        using var http = security.NewClient(TimeSpan.FromMinutes(1));
        http.BaseAddress = silos.First.Address;
        var folder = Directory.CreateTempSubdirectory("mesos-bench-");
        try
        {
            var result = await measure(new(http, folder.FullName, flags, cancel));
            result["megabytes"] = flags.Get(Size);
            result["files"] = flags.Get(Files);
            return result;
        }
        finally
        {
            // The copy ends when its folder is gone.
            folder.Delete(recursive: true);
        }
    }

    public static double Median(IEnumerable<double> values)
    {
        var sorted = values.Order().ToList();
        return Math.Round(sorted[sorted.Count / 2], 2);
    }

    /// <summary>The copy rewrites a hundredth of its data as it stops, so that all of that is left for the time of the stop.</summary>
    public async Task Deploy(JsonObject? backup = null)
    {
        var bytes = (long)flags.Get(Size) << 20;
        var split = $"split -d -a 7 -b {bytes / flags.Get(Files)} - data/";
        var change = flags.Get(Files) >= 100 ? split : "dd of=data/0000000 conv=notrunc bs=1M status=none";
        var script = $$"""
            trap 'date +%s.%N > {{folder}}/stopped && head -c {{bytes / 100}} /dev/urandom | {{change}}; exit' TERM
            [ -e data/0000000 ] || { head -c {{bytes}} /dev/urandom | {{split}}; sync; sleep 2; }
            echo "$(date +%s.%N) $(realpath data)" >> {{folder}}/starts
            while [ -d {{folder}} ]; do sleep 0.2 & wait; done
            """;
        var volume = new { containerPath = "data", mode = "RW", persistent = new { size = flags.Get(Size) * 2 } };
        var container = new { volumes = new[] { volume } };
        var app = new { cmd = script, user = Environment.UserName, portDefinitions = Array.Empty<int>(), container, backup };
        await Put("/v2/apps/data", app);
    }

    public Task Put(string route, object body) => Ask(http.PutAsJsonAsync(route, body, cancel));

    /// <summary>The directory of the running copy's volume.</summary>
    public async Task<string> FindVolume() => (await LastStart()).Split(' ', 2)[1];

    /// <summary>Returns the seconds from the request to its success and the copy's next start, and those of the stop.</summary>
    public async Task<(double Whole, double Stopped)> Operate(string kind)
    {
        var watch = Stopwatch.StartNew();
        var operation = await Ask(http.PostAsync($"/v2/volume-operations/data/0/{kind}", null, cancel));
        while ((string?)operation["state"] == "running")
        {
            await Task.Delay(PollInterval * 4, cancel);
            operation = await Ask(http.GetAsync($"/v2/volume-operations/{operation["id"]}", cancel));
        }

        if ((string?)operation["state"] != "succeeded") throw new BenchException($"the {kind} has failed: {operation["message"]}");
        if (!File.Exists($"{folder}/stopped")) return (watch.Elapsed.TotalSeconds, 0);

        _starts++;
        var stopped = TimeOf(await LastStart()) - TimeOf(await File.ReadAllTextAsync($"{folder}/stopped", cancel));
        File.Delete($"{folder}/stopped");
        return (watch.Elapsed.TotalSeconds, stopped);

        static double TimeOf(string line) => double.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture);
    }

    /// <summary>Returns the seconds that it took.</summary>
    public async Task<double> Shell(string script)
    {
        var watch = Stopwatch.StartNew();
        using var shell = Process.Start("/bin/sh", ["-c", script]);
        await shell.WaitForExitAsync(cancel);
        return shell.ExitCode == 0 ? watch.Elapsed.TotalSeconds : throw new BenchException($"'{script}' has failed");
    }

    /// <summary>The time and the volume of the copy's latest start, once it has happened.</summary>
    private async Task<string> LastStart()
    {
        while (true)
        {
            var lines = File.Exists($"{folder}/starts") ? await File.ReadAllLinesAsync($"{folder}/starts", cancel) : [];
            if (lines.Length >= _starts) return lines[^1];

            await Task.Delay(PollInterval, cancel);
        }
    }

    private async Task<JsonNode> Ask(Task<HttpResponseMessage> request)
    {
        using var answer = await request;
        var text = await answer.Content.ReadAsStringAsync(cancel);
        return answer.IsSuccessStatusCode ? JsonNode.Parse(text)! : throw new BenchException($"the silo answers {text}");
    }
}
