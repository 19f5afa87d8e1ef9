using System.Collections.Immutable;
using System.Security.Cryptography;
using MesosOrleans.Security;

namespace MesosOrleans.Silo.Security;

/// <summary>The content of <c>cluster.key</c>: one key on each line. The access records say which of them are in force.</summary>
internal sealed class ClusterKeyring(ImmutableArray<SealingKey> keys)
{
    public ImmutableArray<SealingKey> All => keys;

    /// <summary>Returns null for a text without a key, or with a damaged line.</summary>
    public static ClusterKeyring? Parse(string text)
    {
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var parsed = lines.Select(SealingKey.Parse).OfType<SealingKey>().ToImmutableArray();
        return parsed.Length > 0 && parsed.Length == lines.Length ? new(parsed) : null;
    }

    public string Format() => string.Join('\n', keys.Select(key => key.Format()));

    public SealingKey? Find(string? id) => keys.FirstOrDefault(key => key.Id == id);

    /// <summary>Null if the records name a key that is not here.</summary>
    public SealingKey? ActiveIn(AccessState state) => state.Keys is { } named ? Find(named.Active) : keys[0];

    public ClusterKeyring With(SealingKey key) => Find(key.Id) is null ? new(keys.Add(key)) : this;

    /// <summary>Returns null if no key opens the value.</summary>
    public byte[]? Open(byte[] box, string context)
    {
        foreach (var key in keys.Reverse())
        {
            try
            {
                return key.Open(box, context);
            }
            catch (CryptographicException)
            {
                // An earlier key may have sealed it.
            }
        }

        return null;
    }
}
