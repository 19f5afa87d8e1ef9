using System.Security.Cryptography;
using System.Text;
using MesosOrleans.AgentHost.Containerizers;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>The few firewall rules that the agent adds or removes itself. Its methods throw <see cref="ContainerizerException"/>.</summary>
internal sealed class Iptables(NetworkPrograms programs)
{
    private const int ChainLengthMax = 28;
    private const string Multicast = "224.0.0.0/4";

    /// <summary>Adds a rule with <c>-A</c> or <c>-I</c>, unless it exists.</summary>
    public Task Ensure(string table, string how, string rule) => Ensure(table, how, rule.Split(' '));

    /// <summary>Deletes a rule, if it exists.</summary>
    public Task Remove(string table, string rule) => Run(["-t", table, "-D", .. rule.Split(' ')], mayFail: true);

    public async Task<NatRules> ReadNat() => new((await Run(["-t", "nat", "-S"]))!);

    /// <summary>Keeps packets from these devices out of a container's port mappings. The rules go with the chain of portmap.</summary>
    public async Task Exclude(string network, string container, IEnumerable<string> devices)
    {
        foreach (var device in devices) await Ensure("nat", "-I", [ChainOf("DN-", network, container), "-i", device, "-j", "RETURN"]);
    }

    /// <summary>Writes the rules of <c>ipMasq</c> as the standard plugins do, so that their <c>DEL</c> finds them.</summary>
    public async Task RestoreMasquerade(string network, string container, CniAddress address)
    {
        var chain = ChainOf("", network, container);
        string[] comment = ["-m", "comment", "--comment", CommentOf(network, container)];
        await Run(["-t", "nat", "-N", chain], mayFail: true);
        await Ensure("nat", "-I", [chain, "-d", $"{address.Subnet}", .. comment, "-j", "ACCEPT"]);
        await Ensure("nat", "-A", [chain, "!", "-d", Multicast, .. comment, "-j", "MASQUERADE"]);
        await Ensure("nat", "-A", ["POSTROUTING", "-s", $"{address.Address}", .. comment, "-j", chain]);
    }

    /// <summary>The standard plugins leave the rules of <c>ipMasq</c> behind if <c>DEL</c> finds no device in the container.</summary>
    public async Task RemoveMasquerade(string network, string container)
    {
        var (chain, rules) = (ChainOf("", network, container), (await Run(["-t", "nat", "-S"]))!.Split('\n'));
        if (!rules.Contains($"-N {chain}")) return;
        foreach (var rule in rules.Select(rule => rule.Split(' ')))
        {
            if (rule is not ["-A", "POSTROUTING", "-s", var source, .., "-j", var target] || target != chain) continue;
            var comment = CommentOf(network, container);
            await Run(["-t", "nat", "-D", "POSTROUTING", "-s", source, "-m", "comment", "--comment", comment, "-j", chain]);
        }

        await Run(["-t", "nat", "-F", chain]);
        await Run(["-t", "nat", "-X", chain]);
    }

    /// <summary>The name that the standard plugins give a container's chain.</summary>
    public static string ChainOf(string kind, string network, string container) =>
        $"CNI-{kind}{Convert.ToHexStringLower(SHA512.HashData(Encoding.UTF8.GetBytes(network + container)))}"[..ChainLengthMax];

    private static string CommentOf(string network, string container) => $"name: \"{network}\" id: \"{container}\"";

    private async Task Ensure(string table, string how, string[] rule)
    {
        if (await Run(["-t", table, "-C", .. rule], mayFail: true) is null) await Run(["-t", table, how, .. rule]);
    }

    private async Task<string?> Run(string[] arguments, bool mayFail = false)
    {
        var (exit, output, errors) = await programs.Run(["iptables", "--wait", .. arguments], []);
        return exit.ExitCode == 0 ? output
            : mayFail ? null
            : throw new ContainerizerException($"iptables {string.Join(' ', arguments)} failed: {errors.Trim()}");
    }
}
