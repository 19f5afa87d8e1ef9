using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text.Json.Serialization;
using MesosOrleans.AgentHost.Serialization;
using MesosOrleans.Links;

namespace MesosOrleans.AgentHost.Gateways;

/// <summary>
/// What an agent and its gateway bridge say to each other, besides the calls of a link. The texts are JSON. An agent starts the bridge of
/// the release that is installed at that moment, so later releases must keep these calls.
/// </summary>
internal static class BridgeProtocol
{
    /// <summary>The bridge inherits its end of a socket pair under this number, so no other process can reach it.</summary>
    public const int Descriptor = 3;

    /// <summary>Takes <see cref="BridgeSettings"/>, and answers the first <see cref="BridgeStatus"/>.</summary>
    public static readonly LinkMethod<string, string> Connect = new(200, "the gateway bridge", TimeSpan.FromSeconds(45));

    /// <summary>Answers a <see cref="BridgeStatus"/> as soon as there is news, and at least every <see cref="StatusInterval"/>.</summary>
    public static readonly LinkMethod<bool, string> Watch = new(201, "the gateway bridge", TimeSpan.FromSeconds(30));

    public static readonly LinkNotice<bool> Doubt = new(202);

    public static readonly TimeSpan StatusInterval = TimeSpan.FromSeconds(5);

    /// <summary>The channel owns the descriptor.</summary>
    public static LinkChannel Open(int descriptor, bool isBridge)
    {
        var socket = new Socket(new SafeSocketHandle(descriptor, ownsHandle: true));
        var frames = WebSocket.CreateFromStream(new NetworkStream(socket, ownsSocket: true), new() { IsServer = isBridge });
        return new(new LinkSocket(frames, TimeProvider.System), AgentCodecs.Serializer, TimeProvider.System);
    }
}

/// <summary>The silos, and the paths of the agent's files. The bridge reads those itself, and so follows their renewals.</summary>
internal sealed record BridgeSettings(string Master, string? Credential, string? Certificate, string? Key, string? Authority);

/// <summary>The state of the bridge's Orleans client, and what has happened to it since the last status.</summary>
internal sealed record BridgeStatus(string ClusterId, Uri[] Masters, string? Refusal, bool HasChanged, bool WasLost, BridgeLogLine[] Log);

internal sealed record BridgeLogLine(string Category, LogLevel Level, int EventId, string Text);

[JsonSerializable(typeof(BridgeSettings))]
[JsonSerializable(typeof(BridgeStatus))]
internal sealed partial class BridgeJson : JsonSerializerContext;
