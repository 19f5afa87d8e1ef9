namespace MesosOrleans.AgentHost.Networks;

/// <summary>The targets that each chain of the table <c>nat</c> jumps to, from the output of <c>iptables -S</c>.</summary>
internal sealed class NatRules(string listing)
{
    private const string HostPorts = "CNI-HOSTPORT-DNAT";

    private readonly HashSet<(string Chain, string Target)> _jumps =
    [
        .. from line in listing.Split('\n')
           let words = line.Split(' ')
           let jump = Array.LastIndexOf(words, "-j")
           where words[0] == "-A" && jump > 0 && jump + 1 < words.Length
           select (words[1], words[jump + 1]),
    ];

    public static NatRules None { get; } = new("");

    public bool MapsPorts(string network, string container)
    {
        var chain = Iptables.ChainOf("DN-", network, container);
        return _jumps.IsSupersetOf([("PREROUTING", HostPorts), ("OUTPUT", HostPorts), (HostPorts, chain), (chain, "DNAT")]);
    }

    public bool Masquerades(string network, string container)
    {
        var chain = Iptables.ChainOf("", network, container);
        return _jumps.IsSupersetOf([("POSTROUTING", chain), (chain, "MASQUERADE")]);
    }
}
