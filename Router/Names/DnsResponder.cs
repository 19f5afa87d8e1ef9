using System.Net.Sockets;
using DNS.Protocol;
using DNS.Protocol.ResourceRecords;

namespace MesosOrleans.Router.Names;

/// <summary>A reply to a query. For another domain it is the refusal or failure to send unless a forwarder answers.</summary>
internal readonly record struct DnsReply(byte[] Message, bool IsForeign = false);

/// <summary>Answers one DNS message from the zone. It does no I/O.</summary>
internal static class DnsResponder
{
    /// <summary>A larger datagram may be fragmented.</summary>
    public const int MaxDatagram = 1232;

    private const int PlainDatagram = 512, MaxNameBytes = 255;

    /// <summary>The extended code BADVERS, as it stands in the TTL of an OPT record (RFC 6891).</summary>
    private const int BadVersion = 1 << 24;

    /// <summary>This is shorter than the time from a copy's withdrawal to its kill.</summary>
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(2);

    private static readonly Domain Root = new(Array.Empty<string>()), Apex = new(MesosNames.Domain);

    private static readonly StartOfAuthorityResourceRecord Soa =
        new(Apex, new("ns1.mesos"), new("root.ns1.mesos"), 1, TimeSpan.FromHours(1), TimeSpan.FromHours(1), TimeSpan.FromDays(1), Ttl, Ttl);

    /// <summary>Returns null for a message that is no query, because answering an answer can start a loop.</summary>
    public static DnsReply? Answer(byte[] query, DnsZone zone, bool isTcp, bool forwards)
    {
        if (query.Length < Header.SIZE || Header.FromArray(query) is not { Response: false } asked) return null;
        var header = new Header
        {
            Id = asked.Id,
            Response = true,
            OperationCode = asked.OperationCode,
            RecursionDesired = asked.RecursionDesired,
            RecursionAvailable = forwards,
        };
        var response = new Response(header, [], [], [], []);
        if (asked.OperationCode != OperationCode.Query) return With(ResponseCode.NotImplemented);
        if (Parse(query, asked) is not var (question, edns)) return With(ResponseCode.FormatError);

        response.Questions.Add(question);
        if (edns is not null)
        {
            var code = (byte)((long)edns.TimeToLive.TotalSeconds >> 16) == 0 ? 0 : BadVersion;
            response.AdditionalRecords.Add(
                new ResourceRecord(Root, [], RecordType.OPT, (RecordClass)MaxDatagram, TimeSpan.FromSeconds(code)));
            if (code != 0) return With(ResponseCode.NoError);
        }

        const RecordType Ixfr = (RecordType)251, Axfr = (RecordType)252;
        if (question.Class != RecordClass.IN || question.Type is Ixfr or Axfr) return With(ResponseCode.Refused);
        var name = question.Name.ToString().ToLowerInvariant();
        if (name.Split('.')[^1] != MesosNames.Domain)
            return With(forwards ? ResponseCode.ServerFailure : ResponseCode.Refused) with { IsForeign = true };
        if (!zone.IsLoaded) return With(ResponseCode.ServerFailure);

        var records = zone.Find(name);
        var answers = name == MesosNames.Domain && question.Type == RecordType.SOA ? [Soa] : Select(question.Name, question.Type, records);
        Fill(response, answers, zone, isTcp ? ushort.MaxValue : Math.Clamp((int)(edns?.Class ?? 0), PlainDatagram, MaxDatagram));
        return With(records is null ? ResponseCode.NameError : ResponseCode.NoError);

        DnsReply With(ResponseCode code)
        {
            response.ResponseCode = code;
            return new(response.ToArray());
        }
    }

    private static (Question Question, ResourceRecord? Edns)? Parse(byte[] query, Header header)
    {
        if (header is not { QuestionCount: 1, AnswerRecordCount: 0, AuthorityRecordCount: 0, AdditionalRecordCount: <= 2 }) return null;
        try
        {
            var question = Question.FromArray(query, Header.SIZE, out var end);
            var extra = ResourceRecord.GetAllFromArray(query, end, header.AdditionalRecordCount);
            return question.Name.Size > MaxNameBytes ? null : (question, extra.FirstOrDefault(record => record.Type == RecordType.OPT));
        }
        catch (Exception e) when (e is ArgumentException or IndexOutOfRangeException)
        {
            return null;
        }
    }

    private static IEnumerable<IResourceRecord> Select(Domain name, RecordType asked, NameRecord[]? records)
    {
        foreach (var record in records?.Shuffle() ?? [])
        {
            var type = record.Address?.AddressFamily == AddressFamily.InterNetwork ? RecordType.A : RecordType.AAAA;
            if (record.Address is { } address && (asked == type || asked == RecordType.ANY))
                yield return new IPAddressResourceRecord(name, address, Ttl);
            if (record.Target is { } target && asked is RecordType.SRV or RecordType.ANY)
                yield return new ServiceResourceRecord(name, 0, 1, (ushort)record.Port, new(target), Ttl);
        }
    }

    private static void Fill(Response response, IEnumerable<IResourceRecord> answers, DnsZone zone, int limit)
    {
        var room = limit - response.Size;
        response.AuthorativeServer = true;
        Add(response.AnswerRecords, answers);

        // Over TCP a client can do no better than a random part.
        response.Truncated = room < 0 && limit <= MaxDatagram;
        if (response.AnswerRecords.Count == 0) Add(response.AuthorityRecords, [Soa]);
        var targets = response.AnswerRecords.OfType<ServiceResourceRecord>().Select(record => record.Target.ToString()).Distinct();
        Add(response.AdditionalRecords, targets.SelectMany(target => Select(new(target), RecordType.ANY, zone.Find(target))));

        void Add(IList<IResourceRecord> section, IEnumerable<IResourceRecord> records)
        {
            foreach (var record in records.TakeWhile(record => (room -= record.Size) >= 0)) section.Add(record);
        }
    }
}
