using System.Net;

namespace MesosOrleans.Router.Table;

/// <summary>Ranks the copies for one client by rendezvous hashing, so that a change of the copies moves few clients.</summary>
/// <param name="client">Decides if there is no cookie, or if its copy is gone.</param>
/// <param name="cookie">The <see cref="Backend.Tag"/> that the client has sent.</param>
internal sealed class Affinity(IPAddress client, string? cookie = null)
{
    private readonly ulong _hash = HashOf(client.GetAddressBytes());

    public string? Cookie => cookie;

    /// <summary>FNV-1a.</summary>
    public static ulong HashOf(ReadOnlySpan<byte> bytes)
    {
        var hash = 14695981039346656037;
        foreach (var one in bytes) hash = unchecked((hash ^ one) * 1099511628211);
        return hash;
    }

    public ulong RankOf(Backend backend) => backend.Tag == cookie ? ulong.MaxValue : Mix(_hash ^ backend.Hash);

    /// <summary>The finalizer of SplitMix64.</summary>
    private static ulong Mix(ulong value)
    {
        value = unchecked((value ^ (value >> 30)) * 0xBF58476D1CE4E5B9);
        value = unchecked((value ^ (value >> 27)) * 0x94D049BB133111EB);
        return value ^ (value >> 31);
    }
}
