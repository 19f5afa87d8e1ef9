using System.Globalization;

namespace MesosOrleans.FileTrees;

/// <summary>The records of a pax header. Each is <c>LENGTH KEY=VALUE\n</c>, and a value may contain any byte.</summary>
internal sealed class PaxRecords
{
    private const string AttributePrefix = "SCHILY.xattr.";

    private readonly Dictionary<string, string> _values = [];
    private readonly PaxRecords? _defaults;

    public PaxRecords(ReadOnlySpan<byte> data, PaxRecords? defaults)
    {
        _defaults = defaults;
        while (data is [not 0, ..])
        {
            var (space, equals) = (data.IndexOf((byte)' '), data.IndexOf((byte)'='));
            if (space < 0 || equals < space || !int.TryParse(data[..space], CultureInfo.InvariantCulture, out var length)
                || length <= equals || length > data.Length || data[length - 1] != '\n')
                throw new IOException("a pax header in it is malformed");

            var (key, value) = (RawName.Of(data[(space + 1)..equals]).Bytes, TarHeader.Text(data[(equals + 1)..(length - 1)]).Bytes);
            if (key is "GNU.sparse.offset" or "GNU.sparse.numbytes" or "GNU.sparse.map")
                SparseNumbers.AddRange(value.Split(',').Select(ParseNumber));
            else if (key.StartsWith(AttributePrefix, StringComparison.Ordinal))
                Attributes[new RawName(key[AttributePrefix.Length..])] = data[(equals + 1)..(length - 1)].ToArray();
            else if (value.Length > 0)
                _values[key] = value;
            data = data[length..];
        }
    }

    /// <summary>The alternating offsets and lengths of GNU's sparse formats 0.0 and 0.1.</summary>
    public List<long> SparseNumbers { get; } = [];

    public Dictionary<RawName, byte[]> Attributes { get; } = [];

    public FileTime? Modified
    {
        get
        {
            if (Find("mtime") is not { } text) return null;
            var time = decimal.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
            var seconds = decimal.Floor(time);
            return new FileTime((long)seconds, (long)((time - seconds) * 1_000_000_000));
        }
    }

    public RawName? Name(string key) => Find(key) is { } text ? new RawName(text) : null;

    public long? Number(string key) => Find(key) is { } text ? ParseNumber(text) : null;

    private static long ParseNumber(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? number
        : throw new IOException("a pax header in it has a malformed number");

    private string? Find(string key) => _values.GetValueOrDefault(key) ?? _defaults?.Find(key);
}
