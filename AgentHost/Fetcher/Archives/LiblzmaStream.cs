using System.Runtime.InteropServices;

namespace MesosOrleans.AgentHost.Fetcher.Archives;

/// <summary>Decompresses xz with the system's library, because SharpCompress lacks some filters and garbles the one for x86.</summary>
internal sealed unsafe partial class LiblzmaStream : ForwardStream
{
    private const string Library = "liblzma.so.5";
    private const int Concatenated = 8, Run = 0, Finish = 3, StreamEnd = 1, OverMemoryLimit = 6, Truncated = 10;
    private const int MaxMemoryMebibytes = 2048;

    private readonly byte[] _input = GC.AllocateArray<byte>(64 << 10, pinned: true);
    private readonly Stream _file;
    private State _state;
    private bool _hasEnded;

    public LiblzmaStream(Stream file)
    {
        _file = file;
        if (lzma_stream_decoder(ref _state, (ulong)MaxMemoryMebibytes << 20, Concatenated) != 0)
            throw new FetchException("there is not enough memory to decompress it");
    }

    public static bool IsAvailable { get; } = NativeLibrary.TryLoad(Library, out _);

    protected override int ReadSome(Span<byte> buffer)
    {
        fixed (byte* input = _input, output = buffer)
        {
            (_state.NextOut, _state.FreeOut) = ((nint)output, buffer.Length);
            while (!_hasEnded && _state.FreeOut == buffer.Length)
            {
                if (_state.LeftIn == 0) (_state.NextIn, _state.LeftIn) = ((nint)input, _file.Read(_input));
                _hasEnded = lzma_code(ref _state, _state.LeftIn == 0 ? Finish : Run) switch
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
        lzma_end(ref _state);
        base.Dispose(disposing);
    }

    [LibraryImport(Library)]
    private static partial int lzma_stream_decoder(ref State state, ulong memoryLimit, uint flags);

    [LibraryImport(Library)]
    private static partial int lzma_code(ref State state, int action);

    [LibraryImport(Library)]
    private static partial void lzma_end(ref State state);

    /// <summary>The first fields of <c>lzma_stream</c>, and room for the rest.</summary>
    [StructLayout(LayoutKind.Sequential, Size = 136)]
    private struct State
    {
        public nint NextIn, LeftIn;
        public ulong TotalIn;
        public nint NextOut, FreeOut;
    }
}
