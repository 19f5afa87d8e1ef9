using System.Runtime.InteropServices;
using MesosOrleans.Linux;

namespace MesosOrleans.Launcher;

/// <summary>An order that a <see cref="Spawner"/> has received. Its words stay off the small managed heap.</summary>
internal sealed unsafe class SpawnOrder : IDisposable
{
    private const int HighestSignal = 63;

    private readonly int[] _descriptors;
    private SpawnHeader _header;
    private byte* _words;

    private SpawnOrder(int[] descriptors) => _descriptors = descriptors;

    public string Container => Marshal.PtrToStringUTF8((nint)_words)!;

    public bool Joins => _header.Joins != 0;

    public int MountNamespace => _descriptors[^1];

    /// <summary>Returns null if the agent has ended in the middle of it.</summary>
    public static SpawnOrder? Receive(int connection)
    {
        var order = new SpawnOrder(UnixSocket.ReceiveDescriptors(connection, stackalloc byte[1]));
        if (order._descriptors.Length > 0 && order.ReceiveWords(connection)) return order;

        order.Dispose();
        return null;
    }

    /// <summary>Returns the child's process ID, or a negated error number.</summary>
    public int Start()
    {
        var directory = After(_words);
        var program = After(directory);
        var next = After(program);
        var arguments = ListOf(ref next, _header.Arguments);
        var variables = ListOf(ref next, _header.Variables);
        var options = new SpawnOptions
        {
            Descriptors = _descriptors.AsSpan(..^1),
            Directory = Marshal.PtrToStringUTF8((nint)directory),
            BlockedSignals = CollectionsMarshal.AsSpan(BlockedSignals()),
        };
        var errno = ProcessSpawner.Start(program, arguments, variables, options, out var pid);
        NativeMemory.Free(arguments);
        NativeMemory.Free(variables);
        return errno == 0 ? pid : -errno;
    }

    public void Dispose()
    {
        foreach (var descriptor in _descriptors) Native.close(descriptor);
        NativeMemory.Free(_words);
    }

    private static byte* After(byte* word) => word + MemoryMarshal.CreateReadOnlySpanFromNullTerminated(word).Length + 1;

    private static byte** ListOf(ref byte* next, int count)
    {
        var list = (byte**)NativeMemory.AllocZeroed((nuint)count + 1, (nuint)sizeof(byte*));
        for (var i = 0; i < count; i++)
        {
            list[i] = next;
            next = After(next);
        }

        return list;
    }

    private bool ReceiveWords(int connection)
    {
        if (!UnixSocket.Receive(connection, MemoryMarshal.AsBytes(new Span<SpawnHeader>(ref _header)))) return false;

        _words = (byte*)NativeMemory.Alloc((nuint)_header.WordBytes);
        return UnixSocket.Receive(connection, new(_words, _header.WordBytes));
    }

    private List<int> BlockedSignals()
    {
        List<int> signals = [];
        for (var signal = 1; signal <= HighestSignal; signal++)
        {
            if ((_header.BlockedSignals >> signal & 1) != 0) signals.Add(signal);
        }

        return signals;
    }
}
