using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.FileTrees;
using MesosOrleans.Launcher;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.ExternalContainerizer.Host;

/// <summary>
/// A container's monitor listens on this socket for as long as it lives, so whoever is connected hears of its end at once. Nothing is
/// sent. The file lies where no task can take its name first.
/// </summary>
internal sealed class MonitorSocket : IDisposable
{
    private const int Backlog = 4096, SocketLevel = 1, PeerCredentials = 17, CredentialsSize = 12;
    private const int UnixFamily = 1, StreamCloseOnExec = 0x80001;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly SafeFileHandle _socket = new(Native.socket(UnixFamily, StreamCloseOnExec, 0), ownsHandle: true);
    private readonly string _file;

    private MonitorSocket(string file) => _file = file;

    /// <summary>Listens until the result is disposed of. It avoids .NET's own class, which would start a thread.</summary>
    /// <exception cref="ContainerizerException">Another monitor of the same container is there.</exception>
    public static unsafe MonitorSocket Listen(string workDirectory, string containerId)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(FolderOf(workDirectory))!);
        Directory.CreateDirectory(FolderOf(workDirectory), OwnerOnly);
        using var folder = PathHandle.OpenDirectory(FolderOf(workDirectory));
        byte[] address = [0, 0, .. Encoding.UTF8.GetBytes($"{folder.ProcPath}/{containerId}")];
        MemoryMarshal.Write(address, (ushort)UnixFamily);

        var monitor = new MonitorSocket(FileOf(workDirectory, containerId));
        var descriptor = (int)monitor._socket.DangerousGetHandle();
        fixed (byte* start = address)
        {
            if (Native.bind(descriptor, start, (uint)address.Length) == 0 && Native.listen(descriptor, Backlog) == 0) return monitor;
        }

        var problem = Marshal.GetLastPInvokeErrorMessage();
        monitor._socket.Dispose();
        throw new ContainerizerException($"container '{containerId}' is launched already: {problem}");
    }

    /// <summary>Removes the file that a killed monitor has left.</summary>
    public static void Remove(string workDirectory, string containerId)
    {
        if (Directory.Exists(FolderOf(workDirectory))) File.Delete(FileOf(workDirectory, containerId));
    }

    /// <summary>The containers that have, or had, a monitor.</summary>
    public static IEnumerable<string> Containers(string workDirectory) =>
        Directory.Exists(FolderOf(workDirectory)) ? Directory.GetFiles(FolderOf(workDirectory)).Select(file => Path.GetFileName(file)) : [];

    /// <summary>Ends when nobody listens; at once if nobody does.</summary>
    public static async Task AwaitEnd(string workDirectory, string containerId, CancellationToken cancellation)
    {
        using var socket = Connect(workDirectory, containerId);
        try
        {
            if (socket is not null) await socket.ReceiveAsync(new byte[1], cancellation);
        }
        catch (SocketException)
        {
            // The monitor has ended.
        }
    }

    /// <summary>The monitor's process; null if there is none.</summary>
    public static int? FindProcess(string workDirectory, string containerId)
    {
        using var socket = Connect(workDirectory, containerId);
        return socket is null ? null : PeerOf(socket).Pid;
    }

    public void Dispose()
    {
        if (_socket.IsClosed) return;

        File.Delete(_file);
        _socket.Dispose();
    }

    private static Socket? Connect(string workDirectory, string containerId)
    {
        if (File.Exists(FileOf(workDirectory, containerId)))
        {
            // The folder's own path may be too long for a socket address.
            using var folder = PathHandle.OpenDirectory(FolderOf(workDirectory));
            return TryConnect($"{folder.ProcPath}/{containerId}", waits: true);
        }

        // A monitor of an earlier release has an abstract name, on which any user could listen instead.
        var former = TryConnect($"\0mesos/{Fingerprint(workDirectory):x16}/{containerId}", waits: false);
        if (former is null || PeerOf(former).Uid == Native.geteuid()) return former;

        former.Dispose();
        return null;
    }

    private static Socket? TryConnect(string name, bool waits)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { Blocking = waits };
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(name));
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }

    private static (int Pid, uint Uid) PeerOf(Socket socket)
    {
        Span<byte> credentials = stackalloc byte[CredentialsSize];
        socket.GetRawSocketOption(SocketLevel, PeerCredentials, credentials);
        return (MemoryMarshal.Read<int>(credentials), MemoryMarshal.Read<uint>(credentials[sizeof(int)..]));
    }

    private static string FolderOf(string workDirectory) => Path.Combine(workDirectory, "containerizer", "monitors");

    private static string FileOf(string workDirectory, string containerId) => Path.Combine(FolderOf(workDirectory), containerId);

    /// <summary>FNV-1a: a name must fit into 107 bytes. Agents are few.</summary>
    private static ulong Fingerprint(string text)
    {
        const ulong basis = 14695981039346656037, prime = 1099511628211;
        return Encoding.UTF8.GetBytes(text).Aggregate(basis, (hash, value) => unchecked((hash ^ value) * prime));
    }
}
