using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Networks;

namespace MesosOrleans.AgentHost.Routes;

/// <summary>Keeps one firewall rule for each block of <see cref="VirtualAddresses"/> in use. It sends all ports to the router.</summary>
internal sealed partial class NameRedirects(LinkLeases leases, Iptables iptables, TimeProvider time, ILogger<NameRedirects> log)
    : IDisposable
{
    /// <summary>A reload of the firewall removes the rules.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _turn = new(1);
    private readonly HashSet<string> _rules = [.. RulesOf(leases)];
    private long _checkedAt;

    /// <exception cref="ContainerizerException">The firewall cannot be changed.</exception>
    public async Task Ensure()
    {
        await _turn.WaitAsync();
        try
        {
            _checkedAt = time.GetTimestamp();
            var wanted = RulesOf(leases).ToList();
            foreach (var rule in _rules.Except(wanted).ToList())
            {
                _rules.Remove(rule);
                await iptables.Remove("nat", rule);
            }

            foreach (var rule in wanted)
            {
                await iptables.Ensure("nat", "-I", rule);
                _rules.Add(rule);
            }
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Costs nothing on an agent whose containers have no names.</summary>
    public async Task Tend(bool isLast = false)
    {
        if (_rules.Count == 0 || (!isLast && time.GetElapsedTime(_checkedAt) < CheckInterval && RulesOf(leases).Any()))
        {
            return;
        }

        try
        {
            await Ensure();
        }
        catch (ContainerizerException e)
        {
            LogNotChecked(log, e.Message);
        }
    }

    public void Dispose() => _turn.Dispose();

    private static IEnumerable<string> RulesOf(LinkLeases leases) => leases.Links.Where(link => link.Address is not null)
        .Select(link => $"PREROUTING -d {VirtualAddresses.BlockOf(link.Port)} -p tcp -j DNAT --to-destination {link.Ip}:{link.Port}")
        .Distinct();

    [LoggerMessage(7412, LogLevel.Warning, "The firewall's rule for the names of groups could not be checked: {Reason}")]
    private static partial void LogNotChecked(ILogger log, string reason);
}
