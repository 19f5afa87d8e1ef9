using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.Launcher;

namespace MesosOrleans.Linux;

/// <summary>
/// Blocking calls on Unix stream sockets, which need no thread of the runtime and can pass descriptors. After a failure, the reason is
/// in <see cref="Native.Errno"/>. The layouts are those of 64-bit Linux.
/// </summary>
internal static unsafe partial class UnixSocket
{
    public const int MaxDescriptors = 8;

    private const int Family = 1, StreamCloseOnExec = 1 | Native.CloseOnExec, AddressSize = 110;
    private const int SocketLevel = 1, Rights = 1, ReceivedCloseOnExec = 0x40000000;
    private const int ControlHeaderBytes = 16, ControlWords = (ControlHeaderBytes + (MaxDescriptors * sizeof(int))) / sizeof(long);

    /// <summary>Returns a descriptor that listens, or -1.</summary>
    public static int Listen(string directory, string name, int backlog) => Open(directory, name, backlog);

    /// <summary>Returns a connected descriptor, or -1.</summary>
    public static int Connect(string directory, string name) => Open(directory, name, backlog: null);

    /// <summary>Sends all bytes. The descriptors arrive with the first of them.</summary>
    public static bool Send(int socket, ReadOnlySpan<byte> bytes, ReadOnlySpan<int> descriptors = default)
    {
        var control = stackalloc long[ControlWords];
        var controlBytes = descriptors.IsEmpty ? 0 : ControlHeaderBytes + (descriptors.Length * sizeof(int));
        control[0] = controlBytes;
        control[1] = SocketLevel | ((long)Rights << 32);
        descriptors.CopyTo(new Span<int>(control + 2, MaxDescriptors));
        var vector = stackalloc nint[2];
        var message = stackalloc nint[] { 0, 0, (nint)vector, 1, (nint)control, controlBytes, 0 };
        fixed (byte* start = bytes)
        {
            for (nint sent = 0; sent < bytes.Length;)
            {
                vector[0] = (nint)start + sent;
                vector[1] = bytes.Length - sent;
                var count = sendmsg(socket, message, Native.NoSignal);
                if (count < 0 && Native.Errno == Native.Interrupted) continue;
                if (count < 0) return false;

                sent += count;
                message[5] = 0;
            }
        }

        return true;
    }

    /// <summary>Fills the buffer. If the stream ends first, the result is false and the error number is 0.</summary>
    public static bool Receive(int socket, Span<byte> buffer)
    {
        fixed (byte* start = buffer)
        {
            for (nint filled = 0; filled < buffer.Length;)
            {
                var count = Native.recv(socket, start + filled, buffer.Length - filled, 0);
                if (count < 0 && Native.Errno == Native.Interrupted) continue;
                if (count <= 0) return false;

                filled += count;
            }
        }

        return true;
    }

    /// <summary>Makes one read, and returns the descriptors that have arrived with its bytes.</summary>
    public static int[] ReceiveDescriptors(int socket, Span<byte> buffer)
    {
        var control = stackalloc long[ControlWords];
        control[0] = 0;
        fixed (byte* start = buffer)
        {
            var vector = stackalloc nint[] { (nint)start, buffer.Length };
            var message = stackalloc nint[] { 0, 0, (nint)vector, 1, (nint)control, ControlWords * sizeof(long), 0 };
            if (recvmsg(socket, message, ReceivedCloseOnExec) <= 0 || control[0] <= ControlHeaderBytes) return [];
        }

        return new Span<int>(control + 2, (int)(control[0] - ControlHeaderBytes) / sizeof(int)).ToArray();
    }

    /// <summary>An address has at most 107 characters, and a path may have more. So it goes by the directory's descriptor.</summary>
    private static int Open(string directory, string name, int? backlog)
    {
        var folder = Native.Open(directory, Descriptors.PathOnly);
        if (folder < 0) return -1;

        var address = stackalloc byte[AddressSize];
        new Span<byte>(address, AddressSize).Clear();
        *(ushort*)address = Family;
        Encoding.UTF8.GetBytes("/proc/self/fd/" + folder + "/" + name, new Span<byte>(address + 2, AddressSize - 3));

        var socket = Native.socket(Family, StreamCloseOnExec, 0);
        var isOpen = socket >= 0 && (backlog is { } length
            ? Native.bind(socket, address, AddressSize) == 0 && Native.listen(socket, length) == 0
            : connect(socket, address, AddressSize) == 0);
        var errno = Native.Errno;
        Native.close(folder);
        if (isOpen) return socket;

        Native.close(socket);
        Marshal.SetLastPInvokeError(errno);
        return -1;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int connect(int socket, byte* address, uint size);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint sendmsg(int socket, nint* message, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint recvmsg(int socket, nint* message, int flags);
}
