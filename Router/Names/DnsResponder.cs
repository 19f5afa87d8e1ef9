namespace MesosOrleans.Router.Names;

/// <summary>A reply to a query. For another domain it is the refusal or failure to send unless a forwarder answers.</summary>
internal readonly record struct DnsReply(byte[] Message, bool IsForeign = false);

/// <summary>Answers one DNS message from the zone. It does no I/O.</summary>
internal static class DnsResponder
{
    /// <summary>A larger datagram may be fragmented.</summary>
    public const int MaxDatagram = 1232;

    private const int PlainDatagram = 512, ResponseBit = 0x80, OperationBits = 0x78;

    /// <summary>The extended code BADVERS (RFC 6891).</summary>
    private const byte BadVersion = 1;

    /// <summary>Returns null for a message that is no query, because answering an answer can start a loop.</summary>
    public static DnsReply? Answer(byte[] message, DnsZone zone, bool isTcp, bool forwards)
    {
        if (message.Length < DnsQuery.HeaderBytes || (message[2] & ResponseBit) != 0) return null;

        var isQuery = (message[2] & OperationBits) == 0;
        var query = isQuery ? DnsQuery.Parse(message) : null;
        var response = new DnsResponse(message, query, forwards);
        if (query is null) return new(response.ToBytes(isQuery ? DnsCode.FormatError : DnsCode.NotImplemented));

        if (query.Edns is { Version: var version })
        {
            response.TryAdd(response.Additionals, [DnsRecords.Options(MaxDatagram, version == 0 ? default : BadVersion)]);
            if (version != 0) return new(response.ToBytes(DnsCode.NoError));
        }

        if (query.Class != DnsQuery.Internet || query.Type is DnsType.Ixfr or DnsType.Axfr) return new(response.ToBytes(DnsCode.Refused));
        if (query.Name.Split('.')[^1] != MesosNames.Domain)
            return new(response.ToBytes(forwards ? DnsCode.ServerFailure : DnsCode.Refused), IsForeign: true);
        if (!zone.IsLoaded) return new(response.ToBytes(DnsCode.ServerFailure));

        var records = zone.FindAlive(query.Name);
        Fill(response, query, [.. (records ?? []).Shuffle()], zone, isTcp);
        return new(response.ToBytes(records is null ? DnsCode.NameError : DnsCode.NoError));
    }

    private static void Fill(DnsResponse response, DnsQuery query, NameRecord[] records, DnsZone zone, bool isTcp)
    {
        var limit = isTcp ? ushort.MaxValue : Math.Clamp(query.Edns?.MaxDatagram ?? 0, PlainDatagram, MaxDatagram);
        var services = query.Type is DnsType.Srv or DnsType.Any ? Array.FindAll(records, record => record.Target is not null) : [];
        var answers = query is { Name: MesosNames.Domain, Type: DnsType.Soa }
            ? [DnsRecords.StartOfAuthority()]
            : services.Select(record => DnsRecords.Service(record.Target!, record.Port)).Concat(Addresses(null, query.Type, records));

        // Over TCP a client can do no better than a random part.
        response.IsAuthoritative = true;
        response.IsTruncated = !response.TryAdd(response.Answers, answers, limit) && !isTcp;
        if (response.Answers.Count == 0) response.TryAdd(response.Authorities, [DnsRecords.StartOfAuthority()], limit);

        var targets = services.Take(response.Answers.Count).Select(record => record.Target!).Distinct();
        response.TryAdd(response.Additionals, targets.SelectMany(target => Addresses(target, DnsType.Any, zone.Find(target) ?? [])), limit);
    }

    private static IEnumerable<byte[]> Addresses(string? owner, DnsType asked, NameRecord[] records) =>
        from address in records.Select(record => record.Address).OfType<System.Net.IPAddress>().Distinct()
        where asked == DnsType.Any || asked == DnsRecords.TypeOf(address)
        select DnsRecords.Address(owner, address);
}
