using System.Runtime.InteropServices;

namespace MesosOrleans.Linux;

/// <summary>The decoder of the system's xz library, which a machine may lack.</summary>
internal static partial class Liblzma
{
    private const string Library = "liblzma.so.5";

    public static bool TryLoad() => NativeLibrary.TryLoad(Library, out _);

    [LibraryImport(Library)]
    public static partial int lzma_stream_decoder(ref State state, ulong memoryLimit, uint flags);

    [LibraryImport(Library)]
    public static partial int lzma_code(ref State state, int action);

    [LibraryImport(Library)]
    public static partial void lzma_end(ref State state);

    /// <summary>The first fields of <c>lzma_stream</c>, and room for the rest.</summary>
    [StructLayout(LayoutKind.Sequential, Size = 136)]
    public struct State
    {
        public nint NextIn, LeftIn;
        public ulong TotalIn;
        public nint NextOut, FreeOut;
    }
}
