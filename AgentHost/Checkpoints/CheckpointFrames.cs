using System.Collections.Immutable;

namespace MesosOrleans.AgentHost.Checkpoints;

/// <summary>The frames of a file that is added to, as far as they are whole (rule 13.4).</summary>
/// <param name="Frames">In order.</param>
/// <param name="Length">So many bytes of the file are good; what follows is to be cut off before anything is added.</param>
/// <param name="Error">Null if nothing follows, or only the beginning of a frame, whose writer was stopped; else what is wrong there.</param>
internal sealed record CheckpointFrames(ImmutableArray<CheckpointReading.Whole> Frames, int Length, string? Error)
{
    /// <param name="bytes">The file.</param>
    /// <param name="belongs">Whether it may hold such a frame.</param>
    public static CheckpointFrames Of(ReadOnlyMemory<byte> bytes, Func<CheckpointReading.Whole, bool> belongs)
    {
        var frames = ImmutableArray.CreateBuilder<CheckpointReading.Whole>();
        var length = 0;
        while (true)
        {
            switch (CheckpointFrame.Read(bytes[length..]))
            {
                case CheckpointReading.Whole frame when belongs(frame):
                    frames.Add(frame);
                    length += frame.Length;
                    break;
                case CheckpointReading.Whole frame:
                    return new CheckpointFrames(frames.ToImmutable(), length,
                        $"a record of kind {frame.Kind} does not belong in this file");
                case CheckpointReading.Bad bad:
                    return new CheckpointFrames(frames.ToImmutable(), length, bad.Reason);
                default:
                    return new CheckpointFrames(frames.ToImmutable(), length, null);
            }
        }
    }
}
