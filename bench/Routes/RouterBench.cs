using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using MesosOrleans.Bench.Peers;
using MesosOrleans.Flags;
using MesosOrleans.Routing;
using MesosOrleans.Tests.Support;

namespace MesosOrleans.Bench.Routes;

/// <summary><c>mesos bench router</c>: loads the router, traefik and HAProxy in turns, in front of the same three servers.</summary>
internal static class RouterBench
{
    private static readonly Flag<int> Runs =
        Flag.Integer("runs", 3, "Number of turns. The result has medians.", min: 1).FromCommandLineOnly();

    private static readonly Flag<int> Seconds = Flag.Integer("seconds", 5, "Length of a turn.", min: 1).FromCommandLineOnly();

    public static readonly FlagSet Set =
        new("mesos bench router", "Compares the router with traefik and HAProxy, and times a change of its table.", [Runs, Seconds]);

    public static async Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        await PeersBench.Script("source deploy/needs.sh && mesos_need_proxies", $"{Repository.Root}/artifacts/traefik", cancel);
        using var folder = new TemporaryFolder();
        var (servers, ports) = (FreePorts.Next(3), FreePorts.Next(3));
        await using var origin = HaProxy(folder, servers, "http-request return status 200 content-type text/plain string hello");
        var sinkPort = FreePorts.Next();
        await using var sink = await UploadBench.StartSink(sinkPort);
        await using var router = await BenchRouter.Start(await CompileNative(cancel));
        await using var traefik = Traefik(folder, ports[1], servers, sinkPort);
        await using var haproxy = HaProxy(folder, [ports[2]],
        [
            "option forwardfor", .. servers.Select(port => $"server s{port} 127.0.0.1:{port}"),
            $"use-server sink if {{ path {UploadBench.Path} }}", $"server sink 127.0.0.1:{sinkPort} weight 0",
        ]);
        List<(string Name, double Value)> figures = [];
        foreach (var (name, protocol) in new[] { ("tcp", RouteProtocol.Tcp), ("http", RouteProtocol.Http) })
        {
            var service = BenchRouter.Service("/web", servers, new PublishedRoute(ports[0], protocol, "", "/", ""));
            await router.Client.Send(new([service], [], null, BenchRouter.Settings), cancel);
            foreach (var port in ports) await Eventually.Holds($"port {port} answers", () => Answers(port));
            figures.Add(($"router_idle_{name}_mb", Megabytes(router.Pid)));
        }

        figures.AddRange(("traefik_idle_mb", Megabytes(traefik.Pid)), ("haproxy_idle_mb", Megabytes(haproxy.Pid)));
        var uploads = BenchRouter.Service("/sink", [sinkPort], new PublishedRoute(ports[0], RouteProtocol.Http, "", UploadBench.Path, ""));
        await router.Client.Send(new([uploads], []), cancel);
        foreach (var port in ports) await Load(port, flags.Get(Seconds));
        for (var run = 0; run < flags.Get(Runs); run++)
        {
            cancel.ThrowIfCancellationRequested();
            foreach (var (port, name) in ports.Zip(["router", "traefik", "haproxy"]))
            {
                figures.Add(($"{name}_requests_per_second", await Load(port, flags.Get(Seconds))));
                figures.Add(($"{name}_http2_requests_per_second", await LoadHttp2(port, flags.Get(Seconds))));
                figures.Add(($"{name}_http2_upload_kb_per_second", await UploadBench.KilobytesPerSecond(port, cancel)));
            }

            foreach (var services in (int[])[10, 1000]) figures.Add(($"change_with_{services}_us", await RouteChangeBench.Run(services)));
        }

        var result = new JsonObject { ["bench"] = "router" };
        foreach (var figure in figures.GroupBy(one => one.Name, one => Math.Round(one.Value)))
        {
            Console.WriteLine($"{figure.Key}: {string.Join(", ", figure)}");
            result[figure.Key] = figure.Order().ElementAt(figure.Count() / 2);
        }

        return result;
    }

    /// <summary>Builds the program that a release ships, and returns its directory.</summary>
    private static async Task<string> CompileNative(CancellationToken cancel)
    {
        var directory = $"{Repository.Root}/artifacts/router";
        await PeersBench.Script("deploy/native.sh Router", Path.Combine(directory, "mesos-router"), cancel);
        return directory;
    }

    private static async Task<double> LoadHttp2(int port, int seconds)
    {
        var report = await new PeerProgram("h2load").Run("-t1", "-c4", "-m16", $"-D{seconds}", $"http://127.0.0.1:{port}/");
        return report.Contains(" 0 failed, 0 errored", StringComparison.Ordinal)
            ? double.Parse(report.Split(" req/s")[0].Split(' ')[^1], CultureInfo.InvariantCulture)
            : throw new BenchException($"requests failed:\n{report}");
    }

    private static double Megabytes(int pid)
    {
        using var process = Process.GetProcessById(pid);
        return process.WorkingSet64 / 1e6;
    }

    private static async Task<bool> Answers(int port)
    {
        using var http = new HttpClient();
        return (await Task.WhenAny(http.GetStringAsync($"http://127.0.0.1:{port}/"))).IsCompletedSuccessfully;
    }

    private static async Task<double> Load(int port, int seconds)
    {
        var report = await new PeerProgram("wrk").Run("-t1", "-c64", $"-d{seconds}s", $"http://127.0.0.1:{port}/");
        return report.Contains("Non-2xx", StringComparison.Ordinal) || report.Contains("Socket errors", StringComparison.Ordinal)
            ? throw new BenchException($"requests failed:\n{report}")
            : double.Parse(report.Split("Requests/sec:")[1].Split('\n')[0], CultureInfo.InvariantCulture);
    }

    private static TestProgram HaProxy(TemporaryFolder folder, int[] ports, params string[] rules)
    {
        string[] lines =
        [
            "global", "maxconn 400", "listen web", "mode http", "timeout connect 5s", "timeout client 1m", "timeout server 1m",
            .. ports.Select(port => $"bind 127.0.0.1:{port}"), .. rules, "",
        ];
        return TestProgram.StartCommand(["/usr/sbin/haproxy", "-db", "-f", folder.File($"{ports[0]}.cfg", string.Join('\n', lines))]);
    }

    private static TestProgram Traefik(TemporaryFolder folder, int port, int[] servers, int sink)
    {
        var urls = string.Join(',', servers.Select(one => $"{{url: 'http://127.0.0.1:{one}'}}"));
        var routes = $$"""
            http:
              routers:
                web: { rule: "PathPrefix(`/`)", service: web }
                sink: { rule: "PathPrefix(`{{UploadBench.Path}}`)", service: sink }
              services:
                web: { loadBalancer: { servers: [{{urls}}] } }
                sink: { loadBalancer: { servers: [{ url: 'http://127.0.0.1:{{sink}}' }] } }
            """;
        return TestProgram.StartCommand(
        [
            $"{Repository.Root}/artifacts/traefik/bin/traefik", "--global.checknewversion=false", "--global.sendanonymoususage=false",
            $"--entrypoints.web.address=127.0.0.1:{port}", $"--providers.file.filename={folder.File("routes.yml", routes)}",
        ]);
    }
}
