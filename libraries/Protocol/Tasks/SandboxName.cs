using System.Buffers;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace MesosOrleans.Protocol;

/// <summary>The directory names of IDs. They are a stored format: sandboxes and checkpoints are found by them.</summary>
internal static class SandboxName
{
    // A name may have 255 bytes; some tools add a suffix.
    private const int NameMax = 200;
    private const int KeptOfLong = 120;
    private const int HashLength = 32;

    private static readonly SearchValues<char> Harmless =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.,=@+");

    /// <summary>The path of an executor's newest sandbox in the agent's <c>/files</c> endpoints.</summary>
    public static string LatestRun(SlaveId slave, FrameworkId framework, string executor) =>
        $"/slaves/{Of(slave.Value)}/frameworks/{Of(framework.Value)}/executors/{Of(executor)}/runs/latest";

    /// <summary>The directory for a part of a requested path, which is either a directory name or, as in Mesos, the ID itself.</summary>
    public static string Resolve(string part)
    {
        var isHashed = part.Length == KeptOfLong + 1 + HashLength && part[KeptOfLong] == '~';
        return isHashed || part == "%" || Of(Uri.UnescapeDataString(part)) == part ? part : Of(part);
    }

    /// <summary>
    /// One path name for an ID, different IDs have different names. Letters, digits and <c>-_.,=@+</c> stand for themselves, each other
    /// byte of UTF-8 is <c>%XX</c>,
    /// and so are the dots of <c>.</c> and <c>..</c>. What gets too long keeps its beginning, followed by <c>~</c>, which no other name
    /// has, and a hash.
    /// </summary>
    public static string Of(string id)
    {
        if (id is "" or "." or "..")
        {
            return id.Length == 0 ? "%" : id.Replace(".", "%2E", StringComparison.Ordinal);
        }

        if (id.Length <= NameMax && !id.AsSpan().ContainsAnyExcept(Harmless))
        {
            return id;
        }

        var name = new StringBuilder(id.Length);
        foreach (var b in Encoding.UTF8.GetBytes(id))
        {
            if (Harmless.Contains((char)b))
            {
                name.Append((char)b);
            }
            else
            {
                name.Append(CultureInfo.InvariantCulture, $"%{b:X2}");
            }
        }

        return name.Length <= NameMax ? name.ToString() : $"{name.ToString(0, KeptOfLong)}~{Hash(id)}";
    }

    private static string Hash(string id) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(id)))[..HashLength];
}
