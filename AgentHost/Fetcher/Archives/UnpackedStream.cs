namespace MesosOrleans.AgentHost.Fetcher.Archives;

/// <summary>Counts a decompressor's output against the budget, including what the reader skips. Leaves the inner stream open.</summary>
internal sealed class UnpackedStream(Stream inner, FetchBudget budget, CancellationToken cancel) : ForwardStream
{
    protected override int ReadSome(Span<byte> buffer)
    {
        cancel.ThrowIfCancellationRequested();
        var count = inner.Read(buffer);
        budget.Take(count);
        return count;
    }
}
