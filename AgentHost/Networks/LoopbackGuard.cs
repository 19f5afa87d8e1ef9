using MesosOrleans.AgentHost.Containerizers;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>
/// Keeps every container network away from the machine's loopback. Linux drops packets for 127.0.0.0/8 that come from a device, unless
/// that device has <c>route_localnet</c>. The plugin portmap sets it, and so does Docker without its userland proxy.
/// </summary>
internal sealed class LoopbackGuard(Iptables iptables)
{
    private const string Devices = "/proc/sys/net/ipv4/conf";

    // The table mangle comes before NAT. It sees the replies of a port that was asked at 127.0.0.1 with the bridge's address, and the
    // filter rules of other programs cannot overrule it.
    private const string Rule = "PREROUTING -d 127.0.0.0/8 ! -i lo -j DROP";

    private readonly SharedCheck _check = new(() => iptables.Ensure("mangle", "-I", Rule));

    /// <exception cref="ContainerizerException">The rule cannot be added.</exception>
    public async Task Ensure()
    {
        try
        {
            await _check.Run();
        }
        catch (ContainerizerException e)
        {
            throw new ContainerizerException($"the agent needs iptables to keep containers from the machine's loopback: {e.Message}", e);
        }
    }

    /// <summary>Leaves the firewall alone while the kernel itself protects the loopback.</summary>
    public Task EnsureIfExposed() => Directory.Exists(Devices) && Directory.EnumerateDirectories(Devices).Any(RoutesLoopback)
        ? Ensure()
        : Task.CompletedTask;

    private static bool RoutesLoopback(string device)
    {
        try
        {
            return Path.GetFileName(device) != "lo" && File.ReadAllText(Path.Combine(device, "route_localnet")).Trim() != "0";
        }
        catch (IOException)
        {
            // The device has gone with its container.
            return false;
        }
    }
}
