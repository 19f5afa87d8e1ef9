using System.Buffers;
using System.IO.Hashing;

namespace MesosOrleans.AgentHost.Fetcher.Archives;

/// <summary>Counts a decompressor's output against the budget, including what the reader skips. Leaves the inner stream open.</summary>
internal sealed class UnpackedStream(Stream inner, FetchBudget budget, CancellationToken cancel) : ForwardStream
{
    private const int CopyBuffer = 128 << 10;

    /// <exception cref="EndOfStreamException">The stream has fewer bytes.</exception>
    public void CopyExactly(Stream target, long length, Crc32? checksum = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        using var buffer = MemoryPool<byte>.Shared.Rent(CopyBuffer);
        while (length > 0)
        {
            var part = buffer.Memory.Span[..(int)Math.Min(length, CopyBuffer)];
            ReadExactly(part);
            checksum?.Append(part);
            target.Write(part);
            length -= part.Length;
        }
    }

    protected override int ReadSome(Span<byte> buffer)
    {
        cancel.ThrowIfCancellationRequested();
        var count = inner.Read(buffer);
        budget.Take(count);
        return count;
    }
}
