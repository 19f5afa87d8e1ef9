using System.Security.Cryptography;
using System.Text;
using MesosOrleans.AgentHost.Containerizers;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>The few firewall rules that the agent adds or removes itself. Its methods throw <see cref="ContainerizerException"/>.</summary>
internal sealed class Iptables(NetworkPrograms programs)
{
    private const int ChainLengthMax = 28;

    /// <summary>Adds a rule with <c>-A</c> or <c>-I</c>, unless it exists.</summary>
    public async Task Ensure(string table, string how, string rule)
    {
        if (await Run(["-t", table, "-C", .. rule.Split(' ')], mayFail: true) is null) await Run(["-t", table, how, .. rule.Split(' ')]);
    }

    /// <summary>Keeps packets from these devices out of a container's port mappings. The rules go with the chain of portmap.</summary>
    public async Task Exclude(string network, string container, IEnumerable<string> devices)
    {
        foreach (var device in devices) await Run(["-t", "nat", "-I", ChainOf("DN-", network, container), "-i", device, "-j", "RETURN"]);
    }

    /// <summary>The standard plugins leave the rules of <c>ipMasq</c> behind if <c>DEL</c> finds no device in the container.</summary>
    public async Task RemoveMasquerade(string network, string container)
    {
        var (chain, rules) = (ChainOf("", network, container), (await Run(["-t", "nat", "-S"]))!.Split('\n'));
        if (!rules.Contains($"-N {chain}")) return;
        foreach (var rule in rules.Select(rule => rule.Split(' ')))
        {
            if (rule is not ["-A", "POSTROUTING", "-s", var source, .., "-j", var target] || target != chain) continue;
            var comment = $"name: \"{network}\" id: \"{container}\"";
            await Run(["-t", "nat", "-D", "POSTROUTING", "-s", source, "-m", "comment", "--comment", comment, "-j", chain]);
        }

        await Run(["-t", "nat", "-F", chain]);
        await Run(["-t", "nat", "-X", chain]);
    }

    /// <summary>The name that the standard plugins give a container's chain.</summary>
    private static string ChainOf(string kind, string network, string container) =>
        $"CNI-{kind}{Convert.ToHexStringLower(SHA512.HashData(Encoding.UTF8.GetBytes(network + container)))}"[..ChainLengthMax];

    private async Task<string?> Run(string[] arguments, bool mayFail = false)
    {
        var (exit, output, errors) = await programs.Run(["iptables", "--wait", .. arguments], []);
        return exit.ExitCode == 0 ? output
            : mayFail ? null
            : throw new ContainerizerException($"iptables {string.Join(' ', arguments)} failed: {errors.Trim()}");
    }
}
