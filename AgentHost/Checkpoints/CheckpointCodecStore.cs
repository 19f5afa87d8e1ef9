using MesosOrleans.AgentHost.Serialization;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Checkpoints;

/// <summary>
/// Messages as bytes: the encoding that is generated from their definition (each field under its <c>[Id(n)]</c>), so a field that a version does not know is passed over, as an agent that is upgraded needs it.
/// </summary>
internal static class CheckpointCodecStore
{
    /// <summary>Builds the serializer on another thread, beside the rest of the start. A failure is thrown at the first use.</summary>
    public static void Prepare() => _ = Task.Run(() => AgentCodecs.Serializer);

    public static byte[] Frame<T>(CheckpointKind kind, T message) =>
        CheckpointFrame.Of(kind, AgentCodecs.Serializer.SerializeToArray(message));

    public static byte[] Frame(Guid acknowledged) => CheckpointFrame.Of(CheckpointKind.Acknowledgement, acknowledged.ToByteArray());

    /// <exception cref="InvalidDataException">It is no such message.</exception>
    public static T Message<T>(ReadOnlyMemory<byte> payload)
    {
        // If there can be none, that is no fault of the file.
        var serializer = AgentCodecs.Serializer;
        try
        {
            return serializer.Deserialize<T>(payload.Span) ?? throw new InvalidDataException($"it holds no {typeof(T).Name}");
        }
        catch (Exception e) when (e is not InvalidDataException)
        {
            // Whatever the bytes make the decoder do.
            throw new InvalidDataException($"it cannot be read as {typeof(T).Name}: {e.Message}", e);
        }
    }

    /// <exception cref="InvalidDataException">It is no such record.</exception>
    public static UpdateRecord Record(CheckpointReading.Whole frame) => frame.Kind switch
    {
        CheckpointKind.Update => new UpdateRecord(Message<StatusUpdate>(frame.Payload), null),
        CheckpointKind.Acknowledgement => new UpdateRecord(null, frame.Payload.Length == 16 ? new Guid(frame.Payload.Span) : throw new InvalidDataException("an acknowledgement has 16 bytes")),
        _ => throw new InvalidDataException($"a record is of kind {frame.Kind}"),
    };
}
