using MesosOrleans.AgentHost.Fetcher;
using MesosOrleans.AgentHost.Fetcher.Archives;
using MesosOrleans.AgentHost.Http;
using MesosOrleans.Allocation;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Http;
using MesosOrleans.Values;

namespace MesosOrleans.Bench.Fuzz;

/// <summary>Every parser that faces the outside.</summary>
internal static class FuzzTargets
{
    private const string WorkDirectory = "/var/lib/mesos";
    private const string Run = "/slaves/s-1/frameworks/f-1/executors/e-1/runs/latest";

    public static IReadOnlyList<FuzzTarget> All { get; } =
    [
        .. MessageTargets.All,
        .. SchedulerTargets.All,
        .. LibprocessTargets.All,
        .. MigrationTargets.All,
        DnsTargets.Query(),
        .. AuthenticationTargets.All,
        .. DefinitionTargets.All,
        FuzzTarget.Format("resources", text => Resources.Parse(text), resources => resources.ToString(),
            "cpus:4;mem:1024;disk:1.5;ports:[31000-32000, 33000-33001]", "cpus(ads):2.5;mem(*):64;disks(ads):{sda1, sdb1}", ""),
        FuzzTarget.Format("attributes", Attributes.Parse, attributes => attributes.ToString(), "rack:r1;cores:[1-2, 5-9];speed:2.5", "os:linux"),
        FuzzTarget.Format("ranges", Ranges.Parse, ranges => ranges.ToString(), "[1-2, 5-9]", "[31000-32000]", "[]"),
        FuzzTarget.Format("set", SetValue.Parse, set => set.ToString(), "{a, b, c}", "{}"),
        FuzzTarget.Format("duration", DurationText.Parse, null, "1.5hrs", "10secs", "1ns", "3weeks"),
        FuzzTarget.Format("bytes", BytesText.Parse, null, "64MB", "0B", "3TB"),
        FuzzTarget.Format("weights", WeightsText.Parse, null, "ads=2,search=1.5"),
        FuzzTarget.Format("roles", RolesText.Parse, roles => string.Join(',', roles), "ads,search", ""),
        FuzzTarget.Format("whitelist", Whitelist.Parse, null, "a.example\nb.example\n"),
        FuzzTarget.Format("host-port", HostPort.Parse, null, "127.0.0.1:5050", "[::1]:5050", "master@a.example:5050"),
        FuzzTarget.Format("zookeeper-url", ZooKeeper.ZooKeeperUrl.Parse, null, "zk://user:secret@a.example:2181,[::1]/mesos/a"),
        FuzzTarget.Format("master-address", text => MasterAddress.Parse(text), null, "127.0.0.1:5050,http://a.example:5051/"),
        FuzzTarget.Text("observe-form", text => ObserveForm.Read(text, out var problem) is not null || (problem.Length > 0 ? false : throw new InvalidOperationException("it is refused without a word")),
            "monitor=m&hosts=a,b&level=ok", "monitor=%41+b&hosts=a%2Cb&level=OK"),
        FuzzTarget.Text("http-path", IsWithinTheRoot, "/master/state.json/x", "/help/master/health", "/api/v1/executor"),
        FuzzTarget.Text("sandbox-address", IsBelowSandboxes, Run + "/stdout", WorkDirectory + Run + "/logs/a.log"),
        FuzzTarget.Text("archive-path", IsBelowSandbox, "bin/tool", "./a//b/"),
    ];

    private static bool IsWithinTheRoot(string path) =>
        MesosPath.Master.Route(path, path) is { } route
        && (MesosPath.Slave.Route(path, path) is not null && route.StartsWith('/') && !route.Contains("/..", StringComparison.Ordinal)
            ? true
            : path.Length > 0 && path[0] != '/' ? false : throw new InvalidOperationException($"it leads to {route}"));

    private static bool IsBelowSandboxes(string path)
    {
        if (SandboxAddress.Parse(WorkDirectory, path) is not { } address)
            return false;
        var (file, runs) = (Path.GetFullPath(address.File), Path.GetFullPath(address.Runs));
        return (file + "/").StartsWith(runs + "/", StringComparison.Ordinal) && runs.StartsWith(WorkDirectory + "/slaves/", StringComparison.Ordinal)
            ? true
            : throw new InvalidOperationException($"it leads to {file}, which is not below {runs}");
    }

    private static bool IsBelowSandbox(string name)
    {
        const string Sandbox = "/sandbox";
        try
        {
            var path = ArchivePath.Parse(name);
            // A file system ends a name at its first zero; the fetcher refuses such a name when it creates it.
            var full = Path.GetFullPath(Path.Combine(Sandbox, path.Text.Replace('\0', '0')));
            return full == Sandbox || full.StartsWith(Sandbox + "/", StringComparison.Ordinal) ? true : throw new InvalidOperationException($"it leads to {full}");
        }
        catch (FetchException)
        {
            return false;
        }
    }
}
