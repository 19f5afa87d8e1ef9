using System.Net;
using System.Net.Sockets;
using System.Text;

namespace MesosOrleans.Router.Names;

/// <summary>Encodes resource records. A null owner stands for the name in the question.</summary>
internal static class DnsRecords
{
    /// <summary>This is shorter than the time from a copy's withdrawal to its kill.</summary>
    private const int TtlSeconds = 2;

    private const int Hour = 3600, Day = 86_400;

    private static readonly byte[] PointerToQuestion = [0xC0, DnsQuery.HeaderBytes];

    public static DnsType TypeOf(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork ? DnsType.A : DnsType.Aaaa;

    public static byte[] Address(string? owner, IPAddress address) => Record(owner, TypeOf(address), address.GetAddressBytes());

    public static byte[] Service(string target, int port) =>
        Record(null, DnsType.Srv, [.. Short(0), .. Short(1), .. Short(port), .. Name(target)]);

    public static byte[] StartOfAuthority()
    {
        int[] serialAndTimes = [1, Hour, Hour, Day, TtlSeconds];
        byte[] data = [.. Name("ns1.mesos"), .. Name("root.ns1.mesos"), .. serialAndTimes.SelectMany(Long)];
        return Record(MesosNames.Domain, DnsType.Soa, data);
    }

    /// <param name="maxDatagram">What this server can receive.</param>
    /// <param name="extendedCode">The upper bits of the response code.</param>
    public static byte[] Options(int maxDatagram, byte extendedCode) =>
        [0, .. Short((int)DnsType.Opt), .. Short(maxDatagram), extendedCode, 0, 0, 0, .. Short(0)];

    public static byte[] Short(int number) => [(byte)(number >> 8), (byte)number];

    private static byte[] Long(int number) => [.. Short(number >> 16), .. Short(number)];

    private static byte[] Name(string name) =>
        [.. name.Split('.').SelectMany(label => Encoding.ASCII.GetBytes(label).Prepend((byte)label.Length)), 0];

    private static byte[] Record(string? owner, DnsType type, byte[] data) =>
    [
        .. owner is null ? PointerToQuestion : Name(owner), .. Short((int)type), .. Short(DnsQuery.Internet), .. Long(TtlSeconds),
        .. Short(data.Length), .. data,
    ];
}
