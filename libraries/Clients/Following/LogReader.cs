namespace MesosOrleans.Following;

/// <summary>
/// Reads a log in order. It follows rotation by the identity of each file, so it finishes a rotated file before it starts the next.
/// A truncation shows only while the file is shorter than what was read, because the file keeps its identity.
/// </summary>
internal sealed class LogReader(AgentLog log, int maxChunkBytes = LogReader.LargestChunkBytes)
{
    /// <summary>An agent sends no more in one answer.</summary>
    public const int LargestChunkBytes = 1 << 20;

    public AgentLog Log => log;

    /// <summary>Where the next chunk begins. A failed read leaves it unchanged.</summary>
    public LogPosition Position { get; set; } = LogPosition.First;

    /// <summary>Returns null when the reader has caught up with the writer.</summary>
    public async Task<LogChunk?> Next(CancellationToken cancel)
    {
        while (true)
        {
            var before = Position;
            var page = await log.Read(before, maxChunkBytes, cancel);
            var isSameFile = page.File == before.File;

            // An agent answers a read beyond the end with the file's size.
            if (isSameFile && page.Offset < before.Offset)
            {
                Position = before with { Offset = 0 };
                return new(0, [], LogBreak.Truncation);
            }

            Position = new(page.File, page.Offset + page.Data.Length);
            if (page.HasGap || page.Data.Length > 0)
            {
                return new(page.Offset, page.ToBytes(), page.HasGap ? LogBreak.Gap : LogBreak.None);
            }

            if (isSameFile)
            {
                return null;
            }
        }
    }
}
