using MesosOrleans.Linux;

namespace MesosOrleans.AgentHost.Fetcher.Archives;

/// <summary>Decompresses xz with the system's library, because SharpCompress lacks some filters and garbles the one for x86.</summary>
internal sealed unsafe class LiblzmaStream : ForwardStream
{
    private const int Concatenated = 8, Run = 0, Finish = 3, StreamEnd = 1, OverMemoryLimit = 6, Truncated = 10;
    private const int MaxMemoryMebibytes = 2048;

    private readonly byte[] _input = GC.AllocateArray<byte>(64 << 10, pinned: true);
    private readonly Stream _file;
    private Liblzma.State _state;
    private bool _hasEnded;

    public LiblzmaStream(Stream file)
    {
        _file = file;
        if (Liblzma.lzma_stream_decoder(ref _state, (ulong)MaxMemoryMebibytes << 20, Concatenated) != 0)
            throw new FetchException("there is not enough memory to decompress it");
    }

    public static bool IsAvailable { get; } = Liblzma.TryLoad();

    protected override int ReadSome(Span<byte> buffer)
    {
        fixed (byte* input = _input, output = buffer)
        {
            (_state.NextOut, _state.FreeOut) = ((nint)output, buffer.Length);
            while (!_hasEnded && _state.FreeOut == buffer.Length)
            {
                if (_state.LeftIn == 0) (_state.NextIn, _state.LeftIn) = ((nint)input, _file.Read(_input));
                _hasEnded = Liblzma.lzma_code(ref _state, _state.LeftIn == 0 ? Finish : Run) switch
                {
                    0 => false,
                    StreamEnd => true,
                    Truncated => throw new EndOfStreamException(),
                    OverMemoryLimit => throw new FetchException($"it needs over {MaxMemoryMebibytes} MiB; use a smaller xz dictionary"),
                    _ => throw new InvalidDataException(),
                };
            }
        }

        return buffer.Length - (int)_state.FreeOut;
    }

    protected override void Dispose(bool disposing)
    {
        Liblzma.lzma_end(ref _state);
        base.Dispose(disposing);
    }
}
