using System.Globalization;

namespace MesosOrleans.Services;

/// <summary>
/// An instance ID has Marathon's form, <c>shop_db.instance-UUID</c>. Its UUID is of version 8 (RFC 9562), and also holds a hash of the
/// service's ID, the copy's number and the time: <c>RRRRRRRR-HHHH-8NNN-8NNN-TTTTTTTTTTTT</c>. Task IDs and volume IDs begin with it, so
/// they tell whose they are even if a restore has lost their record. Format version 2 used random UUIDs.
/// </summary>
internal static class InstanceIds
{
    /// <summary>Task IDs and volume IDs become file names.</summary>
    private const int PrefixMax = 150;

    private const int UuidLength = 36;

    public static string New(string service, int number, Turn turn) =>
        $"{Prefix(service)}{turn.Random.NextInt64(1L << 32):x8}-{Hash(service)}-8{number >> 12:x3}-8{number & 0xfff:x3}-"
        + $"{turn.Now.ToUnixTimeMilliseconds():x12}";

    public static bool IsOf(string instance, string service) => Prefix(service) is var prefix
        && instance.Length == prefix.Length + UuidLength && instance.StartsWith(prefix, StringComparison.Ordinal)
        && (Parts(instance) is not { } parts || parts[1] == Hash(service));

    public static int? NumberOf(string instance) => Parts(instance) is { } parts ? (int)Hex(parts[2][1..] + parts[3][1..]) : null;

    public static DateTimeOffset CreatedAt(string instance) => DateTimeOffset.FromUnixTimeMilliseconds(
        Parts(instance) is { } parts ? Math.Min(Hex(parts[4]), DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()) : 0);

    private static string Prefix(string service) => $"{service[1..Math.Min(service.Length, PrefixMax)].Replace('/', '_')}.instance-";

    private static string Hash(string service) => $"{service.Aggregate(0, (hash, letter) => ((hash * 31) + letter) & 0xffff):x4}";

    private static long Hex(string digits) => long.Parse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    private static string[]? Parts(string instance) =>
        instance.Length > UuidLength && Guid.TryParseExact(instance[^UuidLength..], "D", out var uuid) && uuid.Version == 8
            ? uuid.ToString().Split('-')
            : null;
}
