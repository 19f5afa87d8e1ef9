using System.Buffers.Binary;

namespace MesosOrleans.Connection;

/// <summary>Judges the answer of a recursive DNS server, as resolvers do (RFC 1034, section 5.3.3, step 4d).</summary>
internal static class DnsAnswers
{
    private const int NoError = 0, ServerFailure = 2, NameError = 3, Refused = 5;
    private const int CodeBits = 0x000F, RecursionAvailable = 0x0080, Truncated = 0x0200, Authoritative = 0x0400;

    /// <summary>Why the server cannot help, so that another must be asked. Null if it has settled the question, also with a "no".</summary>
    /// <param name="answer">At least the twelve bytes of the header.</param>
    public static string? FindFailure(ReadOnlySpan<byte> answer)
    {
        var flags = BinaryPrimitives.ReadUInt16BigEndian(answer[2..]);
        var hasRecords = BinaryPrimitives.ReadUInt16BigEndian(answer[6..]) > 0;
        var isReferral = !hasRecords && (flags & (RecursionAvailable | Truncated | Authoritative)) == 0;
        return (flags & CodeBits) switch
        {
            NoError when isReferral => "offers no recursion",
            NoError or NameError => null,
            ServerFailure => "answers SERVFAIL",
            Refused => "answers REFUSED",
            var code => $"answers with the error code {code}",
        };
    }
}
