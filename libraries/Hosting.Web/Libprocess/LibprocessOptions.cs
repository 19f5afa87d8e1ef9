using System.Net;
using MesosOrleans.Connection;

namespace MesosOrleans.Libprocess;

/// <param name="IsEnabled">If false, messages are recognized only to log why they are dropped.</param>
/// <param name="Tls">Covers both directions. Null for plain text.</param>
internal sealed record LibprocessOptions(bool IsEnabled, TlsIdentity? Tls)
{
    public const long DefaultMaxMessageBytes = 16 << 20;

    /// <summary>With TLS, peers may also use plain text.</summary>
    public bool Downgrades { get; init; }

    /// <summary>See <see cref="ReplyPolicy"/>.</summary>
    public IReadOnlyList<IPNetwork> Networks { get; init; } = [];

    /// <summary>The names of the messages that any user may send, because their handlers check the sender.</summary>
    public IReadOnlyList<string> PublicMessages { get; init; } = [];

    /// <summary>The names of the messages that anybody may send with a <see cref="Sender.Key"/>. They get no reply.</summary>
    public IReadOnlyList<string> KeyedMessages { get; init; } = [];

    public long MaxMessageBytes { get; init; } = DefaultMaxMessageBytes;
}
