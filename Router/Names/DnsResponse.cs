namespace MesosOrleans.Router.Names;

internal enum DnsCode
{
    NoError,
    FormatError,
    ServerFailure,
    NameError,
    NotImplemented,
    Refused,
}

/// <summary>Builds the response to one message, within a limit for its size.</summary>
/// <param name="header">The query's header.</param>
/// <param name="query">Null if the question could not be read.</param>
/// <param name="recurses">Whether this client may ask for other domains.</param>
internal sealed class DnsResponse(byte[] header, DnsQuery? query, bool recurses)
{
    private const int IsResponse = 0x80, OperationAndRecursionDesired = 0x79, Authoritative = 0x04, Truncated = 0x02;
    private const int RecursionAvailable = 0x80;

    public List<byte[]> Answers { get; } = [];

    public List<byte[]> Authorities { get; } = [];

    public List<byte[]> Additionals { get; } = [];

    public bool IsAuthoritative { get; set; }

    public bool IsTruncated { get; set; }

    public int Size { get; private set; } = DnsQuery.HeaderBytes + (query?.Bytes.Length ?? 0);

    /// <summary>Adds as many records as fit. Returns false if one was left out.</summary>
    public bool TryAdd(List<byte[]> section, IEnumerable<byte[]> records, int limit = ushort.MaxValue)
    {
        foreach (var record in records)
        {
            if (Size + record.Length > limit) return false;

            Size += record.Length;
            section.Add(record);
        }

        return true;
    }

    public byte[] ToBytes(DnsCode code)
    {
        var first = IsResponse | (header[2] & OperationAndRecursionDesired);
        if (IsAuthoritative) first |= Authoritative;
        if (IsTruncated) first |= Truncated;

        var second = (int)code | (recurses ? RecursionAvailable : 0);
        int[] counts = [query is null ? 0 : 1, Answers.Count, Authorities.Count, Additionals.Count];
        var records = Answers.Concat(Authorities).Concat(Additionals).SelectMany(record => record);
        return [header[0], header[1], (byte)first, (byte)second, .. counts.SelectMany(DnsRecords.Short), .. query?.Bytes ?? [], .. records];
    }
}
