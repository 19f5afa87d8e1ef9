using MesosOrleans.Cli.Exec;

namespace MesosOrleans.Cli.Volumes;

/// <summary>Reads standard input, after the bytes that were taken from it already, and writes to standard output.</summary>
internal sealed class StandardStream(byte[] head) : Stream
{
    private const int Output = 1;

    private ReadOnlyMemory<byte> _head = head;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override int Read(byte[] buffer, int offset, int count)
    {
        if (_head.IsEmpty) return StandardStreams.Read(buffer.AsSpan(offset, count));

        var taken = Math.Min(count, _head.Length);
        _head[..taken].CopyTo(buffer.AsMemory(offset));
        _head = _head[taken..];
        return taken;
    }

    public override void Write(byte[] buffer, int offset, int count)
    {
        if (!StandardStreams.Write(Output, buffer.AsSpan(offset, count))) throw new CliException("nobody reads the archive any more");
    }

    public override void Flush()
    {
        // Nothing is buffered.
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
