using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace MesosOrleans.Authentication;

/// <summary>A token for a machine, or a login code for a user, written as <c>mesos-KIND-PAYLOAD</c>.</summary>
/// <param name="Kind"><see cref="Agent"/>, <see cref="Silo"/> or <see cref="Login"/>. Silos go by their record, not by this text.</param>
/// <param name="Masters">The silos' addresses, with commas.</param>
/// <param name="Pin">The fingerprint of the cluster's CA.</param>
/// <param name="Credential">The token's public ID and its secret, or the user's login.</param>
internal sealed record JoinToken(string Kind, string Masters, string Pin, Credential Credential)
{
    public const string Agent = "agent", Silo = "silo", Login = "login";

    private const int ChecksumBytes = 3;

    public static JoinToken Parse(string text) =>
        text.Trim().Split('-', 3) is ["mesos", (Agent or Silo or Login) and var kind, var payload] && Base64Url.IsValid(payload)
        && Base64Url.DecodeFromChars(payload) is { Length: > ChecksumBytes } bytes
        && bytes.AsSpan().EndsWith(Checksum(bytes[..^ChecksumBytes]))
        && Encoding.UTF8.GetString(bytes[..^ChecksumBytes]).Split(' ') is [var masters, var pin, var id, var secret]
            ? new(kind, masters, pin, new(id, secret))
            : throw new Flags.RedactedFormatException("the token is incomplete or damaged; copy the whole word that begins with 'mesos-'");

    public string Format()
    {
        var bytes = Encoding.UTF8.GetBytes($"{Masters} {Pin} {Credential.Principal} {Credential.Secret}");
        return $"mesos-{Kind}-{Base64Url.EncodeToString([.. bytes, .. Checksum(bytes)])}";
    }

    private static byte[] Checksum(byte[] bytes) => SHA256.HashData(bytes)[..ChecksumBytes];
}
