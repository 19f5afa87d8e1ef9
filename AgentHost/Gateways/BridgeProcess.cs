using System.Runtime.InteropServices;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Hosting;
using MesosOrleans.Launcher;
using MesosOrleans.Links;
using MesosOrleans.Linux;

namespace MesosOrleans.AgentHost.Gateways;

/// <summary>The agent's child that runs <see cref="BridgeProgram"/>.</summary>
internal sealed class BridgeProcess(int pid, LinkChannel channel)
{
    private const int StandardError = 2;

    public LinkChannel Channel => channel;

    /// <exception cref="LinkException">The process cannot be started.</exception>
    public static BridgeProcess Start()
    {
        var line = ManagedAgent.CommandLine(BridgeProgram.Word) ?? throw new LinkException(DotnetHost.Missing);
        var (ours, theirs) = LauncherNative.SocketPair();
        var options = new SpawnOptions { Descriptors = [SpawnOptions.NullDevice, SpawnOptions.NullDevice, StandardError, theirs] };
        var errno = ProcessSpawner.Start(line[0], line, Variables(), options, out var pid);
        Native.close(theirs);
        if (errno != 0)
        {
            Native.close(ours);
            throw new LinkException($"cannot start {line[0]}: {Marshal.GetPInvokeErrorMessage(errno)}");
        }

        return new(pid, BridgeProtocol.Open(ours, isBridge: false));
    }

    /// <summary>Call it once. The bridge stores nothing, and a frozen one would not notice that its socket has closed.</summary>
    public Task Kill()
    {
        channel.Close("the gateway bridge has ended");
        _ = Native.kill(pid, Native.SigKill);
        return Task.Run(() => ProcessSpawner.WaitFor(pid));
    }

    private static string[] Variables()
    {
        // A killed runtime would leave its sockets for debuggers in the temporary folder.
        var variables = ChildEnvironment.OwnProgram.Read().SetItem("DOTNET_EnableDiagnostics", "0");
        return [.. variables.Select(variable => $"{variable.Key}={variable.Value}")];
    }
}
