using System.Collections.Immutable;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol.Libprocess;

/// <summary>The SASL exchange of libmesos (Mesos, include/mesos/authentication/authentication.proto).</summary>
internal static class AuthenticationMessages
{
    public static readonly MessageType<AuthenticateMessage> Authenticate =
        MessageType.Internal("Authenticate", AuthenticateMessageCodec.Instance);
    public static readonly MessageType<AuthenticationMechanismsMessage> AuthenticationMechanisms =
        MessageType.Internal("AuthenticationMechanisms", AuthenticationMechanismsMessageCodec.Instance);
    public static readonly MessageType<AuthenticationStartMessage> AuthenticationStart =
        MessageType.Internal("AuthenticationStart", AuthenticationStartMessageCodec.Instance);
    public static readonly MessageType<AuthenticationStepMessage> AuthenticationStep =
        MessageType.Internal("AuthenticationStep", AuthenticationStepMessageCodec.Instance);
    public static readonly MessageType<UnreadMessage> AuthenticationCompleted =
        MessageType.Internal("AuthenticationCompleted", UnreadMessageCodec.Instance);
    public static readonly MessageType<UnreadMessage> AuthenticationFailed =
        MessageType.Internal("AuthenticationFailed", UnreadMessageCodec.Instance);
    public static readonly MessageType<AuthenticationErrorMessage> AuthenticationError =
        MessageType.Internal("AuthenticationError", AuthenticationErrorMessageCodec.Instance);
}

/// <summary>A helper actor sends this for the scheduler or agent with the given PID.</summary>
[Message]
internal sealed record AuthenticateMessage([property: Id(1)] string Pid);

[Message]
internal sealed record AuthenticationMechanismsMessage
{
    [Id(1)]
    public ImmutableArray<string> Mechanisms { get; init; } = [];
}

[Message]
internal sealed record AuthenticationStartMessage([property: Id(1)] string Mechanism)
{
    [Id(2)]
    public ImmutableArray<byte> Data { get; init; } = [];
}

[Message]
internal sealed record AuthenticationStepMessage([property: Id(1)] ImmutableArray<byte> Data);

[Message]
internal sealed record AuthenticationErrorMessage([property: Id(1)] string? Error);
