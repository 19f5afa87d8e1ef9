using System.Diagnostics;
using System.Text.Json.Nodes;
using MesosOrleans.Authentication;
using MesosOrleans.Flags;
using MesosOrleans.Frameworks;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Support;
using MesosOrleans.Wire;

namespace MesosOrleans.Bench;

/// <summary>
/// Stores a maintenance schedule, and one a tenth its size, while a framework holds an offer of every agent. Each scheduled machine has
/// an agent. A tenth more agents are never scheduled, and <c>lost</c> counts the offers that are rescinded outside the schedule.
/// </summary>
internal sealed class MaintenanceBench(HttpClient http, IAsyncEnumerator<SchedulerEvent> events)
{
    private const int Rounds = 5, MachinesPerWindow = 100;

    private readonly Dictionary<OfferId, string> _offeredHosts = [];
    private int _lost;

    public static async Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        var large = flags.Get(BenchFlags.ScheduledMachines);
        var small = large / 10;
        using var folder = new TemporaryFolder();
        var (credential, credentials) = (new Credential("bench", Guid.NewGuid().ToString("N")), Path.Combine(folder.Path, "credentials"));
        await File.WriteAllTextAsync(credentials, $"{credential.Principal} {credential.Secret}", cancel);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(credentials, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }

        await using var silos = await BenchSilos.Start(1, flags.Get(BenchFlags.Replicas), flags: $"--credentials={credentials}");
        await using var agents = await BenchAgents.Emulated(silos.Masters, large + small, BenchAgents.Each, cancel);
        await using var scheduler = await MesosScheduler.Subscribe(silos.Masters, new FrameworkInfo { Name = "holder" }, cancel: cancel);
        await using var events = scheduler.Events(cancel).GetAsyncEnumerator(cancel);
        using var http = new HttpClient { BaseAddress = silos.First.Address };
        http.DefaultRequestHeaders.Add("Authorization", BasicHeader.Write(credential));

        var bench = new MaintenanceBench(http, events);
        await bench.AwaitOffers(large + small, []);
        var hosts = bench._offeredHosts.Values.ToArray();
        await bench.Measure(hosts[..large], cancel);
        var (smallStored, largeStored, largeOffered) = (new Percentiles(), new Percentiles(), new Percentiles());
        for (var round = 0; round < Rounds; round++)
        {
            smallStored.Add((await bench.Measure(hosts[..small], cancel)).StoredMs);
            var (stored, offered) = await bench.Measure(hosts[..large], cancel);
            largeStored.Add(stored);
            largeOffered.Add(offered);
        }

        await scheduler.Teardown(cancel);
        // The silo would otherwise warn about each agent that leaves.
        silos.First.Kill9();
        return new JsonObject
        {
            ["bench"] = "maintenance",
            ["machines"] = large,
            ["store_p50_ms"] = largeStored.At(0.5),
            ["store_tenth_p50_ms"] = smallStored.At(0.5),
            ["store_ratio"] = Math.Round(largeStored.At(0.5) / smallStored.At(0.5), 2),
            ["offered_again_p50_ms"] = largeOffered.At(0.5),
            ["lost"] = bench._lost,
        };
    }

    private async Task<(double StoredMs, double OfferedMs)> Measure(string[] hosts, CancellationToken cancel)
    {
        var windows = hosts.Chunk(MachinesPerWindow).Select((chunk, index) => new MaintenanceWindow
        {
            MachineIds = [.. chunk.Select(host => new MachineId { Hostname = host })],
            Unavailability = Unavailability.Of(TimeProvider.System.GetUtcNow().AddHours(index), TimeSpan.FromHours(1)),
        });
        var times = await Store(new() { Windows = [.. windows] }, hosts, cancel);
        await Store(new(), hosts, cancel);
        return times;
    }

    private async Task<(double StoredMs, double OfferedMs)> Store(MaintenanceSchedule schedule, string[] changed, CancellationToken cancel)
    {
        using var body = new ByteArrayContent(MaintenanceScheduleCodec.Instance.ToJson(schedule, Dialect.V1));
        var clock = Stopwatch.StartNew();
        using var answer = await http.PostAsync(new Uri("/maintenance/schedule", UriKind.Relative), body, cancel);
        answer.EnsureSuccessStatusCode();
        var stored = clock.Elapsed.TotalMilliseconds;
        await AwaitOffers(changed.Length, [.. changed]);
        return (stored, clock.Elapsed.TotalMilliseconds);
    }

    private async Task AwaitOffers(int count, HashSet<string> changed)
    {
        while (count > 0)
        {
            switch (await events.MoveNextAsync() ? events.Current : throw new InvalidOperationException("the subscription has ended"))
            {
                case SchedulerEvent.OffersMade made:
                    count -= made.Offers.Count(offer => _offeredHosts.TryAdd(offer.Id, offer.Hostname));
                    break;
                case SchedulerEvent.OfferRescinded gone when _offeredHosts.Remove(gone.OfferId, out var host) && !changed.Contains(host):
                    _lost++;
                    count++;
                    break;
            }
        }
    }
}
