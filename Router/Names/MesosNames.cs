using System.Buffers.Binary;
using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace MesosOrleans.Router.Names;

/// <summary>When rows claim one name, only the claims of the first rank here are answered.</summary>
internal enum NameRank
{
    Cluster,
    Service,

    /// <summary>The ID /web.shop spells the name of /shop/web.</summary>
    DottedService,
    ServiceAlias,
    Framework,
}

/// <summary>An address, an SRV record, or with neither a name that exists.</summary>
internal sealed record NameRecord(string Name, NameRank Rank, IPAddress? Address = null, string? Target = null, int Port = 0)
{
    /// <summary>The address of the agent that runs the task, or null.</summary>
    public string? Machine { get; init; }
}

/// <summary>Derives the records of Mesos-DNS (<c>records/generator.go</c>) from a row.</summary>
internal static class MesosNames
{
    public const string Domain = "mesos";

    private const int MaxLabel = 63, MaxName = 253;

    private static readonly string[] ServiceFrameworks = ["services", "marathon"];

    public static IEnumerable<NameRecord> Of(RouteEntry entry) => (RouteEntry.IsService(entry.Key) ? OfService(entry) : OfOthers(entry))
        .Where(record => IsValid(record.Name) && (record.Target is null || (IsValid(record.Target) && record.Port is > 0 and <= 65535)))
        .Distinct();

    private static bool IsValid(string name) =>
        name.Length <= MaxName && Ascii.IsValid(name) && name.Split('.').All(label => label.Length is > 0 and <= MaxLabel);

    private static IEnumerable<NameRecord> OfService(RouteEntry entry)
    {
        var name = string.Join('.', Enumerable.Reverse(entry.Key[1..].Split('/')));
        var rank = entry.Key.Contains('.') ? NameRank.DottedService : NameRank.Service;

        // A service without copies keeps its names from other frameworks.
        return ServiceFrameworks.SelectMany(framework => entry.Tasks.SelectMany(task => OfTask(task, name, framework, rank))
            .Concat(Placeholders(name, framework, rank)).Append(new($"{Label(name)}.{framework}.{Domain}", NameRank.ServiceAlias)));
    }

    private static IEnumerable<NameRecord> Placeholders(string name, string framework, NameRank rank) =>
        from owner in (string[])[name, $"_{name}._tcp", $"_{name}._udp"]
        from zone in (string[])[framework, $"{framework}.slave"]
        select new NameRecord($"{owner}.{zone}.{Domain}", rank);

    private static IEnumerable<NameRecord> OfOthers(RouteEntry entry)
    {
        foreach (var host in entry.Names)
        {
            var (name, rank) = ($"{Dotted(host.Name)}.{Domain}", host.IsFramework ? NameRank.Framework : NameRank.Cluster);
            yield return new(name, rank, Parse(host.Ip));
            if (host.Service is { } service)
                yield return new($"{service}.{(host.IsFramework ? name : Domain)}", rank, null, name, host.Port);
        }

        foreach (var record in entry.Tasks.SelectMany(task => OfTask(task, task.Name, Dotted(task.Framework), NameRank.Framework)))
            yield return record;
    }

    private static IEnumerable<NameRecord> OfTask(TaskEndpoint task, string given, string framework, NameRank rank) =>
        RecordsOf(task, given, framework, rank).Select(record => record with { Machine = task.AgentIp });

    private static IEnumerable<NameRecord> RecordsOf(TaskEndpoint task, string given, string framework, NameRank rank)
    {
        var (agent, own) = (Parse(task.AgentIp), Parse(task.ContainerIp ?? task.AgentIp));
        var (zone, agentZone) = ($"{framework}.{Domain}", $"{framework}.slave.{Domain}");
        var (single, isService) = (SingleName(task, given), rank != NameRank.Framework);
        (string Name, NameRank Rank)[] shared =
            [(given.ToLowerInvariant(), rank), (Label(given), isService ? NameRank.ServiceAlias : rank)];
        var numbered = task.Index is null ? [] : shared.Select(one => ($"{task.Index}.{one.Name}", one.Rank));
        foreach (var (name, its) in shared.Concat(numbered).Append((single, isService ? NameRank.Cluster : rank)))
        {
            yield return new($"{name}.{zone}", its, own);
            yield return new($"{name}.{agentZone}", its, agent);
        }

        foreach (var ((name, its), port) in shared.SelectMany(_ => task.Ports, (one, port) => (one, port)))
        {
            // Mesos-DNS can pair a host port with the container's address, where nothing listens on it.
            var target = $"{single}.{(port.IsOnHost && !Equals(agent, own) ? agentZone : zone)}";
            var service = $"_{name}._{Label(port.Protocol)}";
            yield return new($"{service}.{zone}", its, null, target, port.Number);
            if (port.Name != "") yield return new($"_{Label(port.Name)}.{service}.{zone}", its, null, target, port.Number);
            if (port.IsOnHost) yield return new($"{service}.{agentZone}", its, null, $"{single}.{agentZone}", port.Number);
        }
    }

    private static string SingleName(TaskEndpoint task, string name)
    {
        const string ZBase32 = "ybndrfg8ejkmcpqxot1uwisza345h769";
        var hash = BinaryPrimitives.ReadUInt32BigEndian(
            CryptographicOperations.HashData(HashAlgorithmName.SHA1, Encoding.UTF8.GetBytes(task.TaskId)));
        var digits = string.Concat(Enumerable.Range(1, 5).Select(place => ZBase32[(int)(hash >> (32 - (5 * place))) & 31]));
        var suffix = $"-{digits}-{Label(task.AgentId.Split('-')[^1], MaxLabel / 2)}";
        return Label(name, MaxLabel - suffix.Length) + suffix;
    }

    private static string Label(string text, int max = MaxLabel) => string.Concat(
        text.ToLowerInvariant().Select(c => c is '.' or '_' ? '-' : c).Where(c => c == '-' || char.IsAsciiLetterOrDigit(c))
            .SkipWhile(c => c == '-').Take(max)).TrimEnd('-');

    private static string Dotted(string text) => string.Join('.', text.Split('.').Select(part => Label(part)).Where(part => part != ""));

    private static IPAddress? Parse(string ip) => IPAddress.TryParse(ip, out var address) ? address : null;
}
