using System.Text;
using System.Text.Json.Nodes;

namespace MesosOrleans.Tests.Support;

/// <summary>
/// A message between unchanged programs of Mesos 0.19.0, from the files beside this one. Files 01 to 09 are one run. Paths and a host
/// name were replaced, and the digests of file 09 computed again for it.
/// </summary>
public sealed record CapturedMessage(string From, string To, string Head, byte[] Body)
{
    public string Name => Head.Split(' ')[1].Split('/')[2];

    public byte[] Wire => Body.Length == 0
        ? Encoding.ASCII.GetBytes(Head)
        : [.. Encoding.ASCII.GetBytes($"{Head}{Body.Length:x}\r\n"), .. Body, .. "\r\n0\r\n\r\n"u8];

    public static IEnumerable<CapturedMessage> Read(string prefix = "") =>
        from file in Directory.GetFiles(Path.Combine(Repository.Root, "tests/Scaffold/Captures"), $"{prefix}*.jsonl").Order()
        from line in File.ReadLines(file)
        let json = JsonNode.Parse(line)!
        select new CapturedMessage(
            (string)json["from"]!, (string)json["to"]!, (string)json["head"]!, Convert.FromBase64String((string)json["body_b64"]!));
}
