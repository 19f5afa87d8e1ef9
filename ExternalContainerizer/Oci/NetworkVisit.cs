using System.Runtime.InteropServices;
using MesosOrleans.Launcher;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>Keeps this thread in another network namespace until it is disposed. A program that the thread starts stays there.</summary>
internal sealed class NetworkVisit : IDisposable
{
    private readonly SafeFileHandle _home = File.OpenHandle("/proc/thread-self/ns/net");

    private NetworkVisit()
    {
    }

    /// <summary>Returns null, and stays where it is, if there is no file.</summary>
    /// <exception cref="ContainerizerException">The kernel refuses.</exception>
    public static NetworkVisit? Enter(string? namespaceFile)
    {
        if (namespaceFile is null) return null;

        using var wanted = File.OpenHandle(namespaceFile);
        var visit = new NetworkVisit();
        Join(wanted);
        return visit;
    }

    public void Dispose()
    {
        Join(_home);
        _home.Dispose();
    }

    private static void Join(SafeFileHandle network)
    {
        if (Native.setns((int)network.DangerousGetHandle(), Native.NewNetworkNamespace) != 0)
            throw new ContainerizerException($"cannot change the network namespace: {Marshal.GetLastPInvokeErrorMessage()}");
    }
}
