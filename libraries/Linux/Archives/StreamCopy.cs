using System.Buffers;

namespace MesosOrleans.FileTrees;

internal static class StreamCopy
{
    private const int BufferBytes = 128 << 10;

    /// <exception cref="EndOfStreamException">The stream has fewer bytes.</exception>
    public static void CopyExactly(this Stream source, Stream target, long length, Action<ReadOnlySpan<byte>>? observe = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        using var buffer = MemoryPool<byte>.Shared.Rent(BufferBytes);
        while (length > 0)
        {
            var part = buffer.Memory.Span[..(int)Math.Min(length, BufferBytes)];
            source.ReadExactly(part);
            observe?.Invoke(part);
            target.Write(part);
            length -= part.Length;
        }
    }
}
