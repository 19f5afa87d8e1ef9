using DNS.Protocol;
using DNS.Protocol.ResourceRecords;
using MesosOrleans.Router.Names;
using MesosOrleans.Routing;

namespace MesosOrleans.Bench.Fuzz;

internal static class DnsTargets
{
    public static FuzzTarget Query()
    {
        var zone = new DnsZone();
        var copies = Enumerable.Range(0, 30)
            .Select(i => new TaskEndpoint("", "", $"t{i}", "a-1", $"10.0.0.{i}", null, i, [new("http", "tcp", 80, true)]));
        zone.Set(RouteEntry.ClusterKey, new(RouteEntry.ClusterKey, [], [], [], [new("leader", "::1")]));
        zone.Set("/web", new("/web", [.. copies], [], [], []));
        var edns = new ResourceRecord(new(Array.Empty<string>()), [], RecordType.OPT, (RecordClass)4096);
        return new(
            "dns-query",
            [Seed("web.services.mesos", RecordType.A), Seed("_web._tcp.marathon.mesos", RecordType.SRV, edns),
                Seed("example.com", RecordType.MX)],
            input => Check(input.ToArray(), zone));
    }

    private static byte[] Seed(string name, RecordType type, params IResourceRecord[] extra) =>
        new DNS.Protocol.Request(new Header { Id = 7 }, [new Question(new(name), type)], extra).ToArray();

    private static bool Check(byte[] query, DnsZone zone)
    {
        if (DnsResponder.Answer(query, zone, isTcp: false, forwards: false) is not var (message, isForeign)) return false;
        var answer = Response.FromArray(message);
        return message.Length > DnsResponder.MaxDatagram || answer.Id != Header.FromArray(query).Id
            || (isForeign && answer.ResponseCode != ResponseCode.Refused)
            ? throw new InvalidOperationException("the answer is too large, has another ID, or serves another domain")
            : answer.ResponseCode != ResponseCode.FormatError;
    }
}
