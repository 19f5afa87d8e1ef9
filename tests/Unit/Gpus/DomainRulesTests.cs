using MesosOrleans.AgentHost.Recovery;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Unit.Gpus;

public sealed class DomainRulesTests
{
    [Theory]
    [InlineData("--domain=eu", "is not a domain")]
    [InlineData("""--domain={"fault_domain":{"region":{"name":"eu"}}}""", "is not a domain")]
    [InlineData("""--domain={"fault_domain":{"region":{"name":"eu"},"zone":{"name":""}}}""", "is not a domain")]
    [InlineData("--nvidia_gpu_devices=0,0", "different indexes")]
    [InlineData("--cdi_spec_dirs=/c", "needs gpu/nvidia")]
    [InlineData("--isolation=cgroups/devices", "without gpu/nvidia")]
    public void A_bad_flag_is_refused(string flag, string reason) => Assert.Contains(
        reason, Assert.Throws<FlagException>(() => AgentFlags.Set.Parse(["--master=h:1", flag])).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(null, "a", false, false)]
    [InlineData(null, "a", true, true)]
    [InlineData("a", "a", false, true)]
    [InlineData("a", "b", true, false)]
    [InlineData("a", null, true, false)]
    public void A_restart_may_only_add_a_domain_and_only_if_additive(string? was, string? now, bool additive, bool isAllowed) =>
        Assert.Equal(isAllowed, Reconfiguration.Validate(Agent(was), Agent(now), additive) is null);

    [Fact]
    public void A_new_agent_with_a_domain_needs_silos_with_one_and_the_silos_may_require_it()
    {
        MasterSettings plain = new(), strict = new() { Domain = Agent("a").Domain, RequiresAgentDomain = true };

        Assert.Contains("give them --domain", AgentEligibility.Validate(Agent("a"), plain), StringComparison.Ordinal);
        Assert.Contains("give it --domain", AgentEligibility.Validate(Agent(null), strict), StringComparison.Ordinal);
        Assert.Null(AgentEligibility.Validate(Agent("b"), strict) ?? AgentEligibility.Validate(Agent(null), plain));
    }

    [Fact]
    public void The_filter_for_GPUs_can_be_turned_off()
    {
        var agent = Agent(null) with { AssignsGpus = true };

        Assert.True(AgentEligibility.Mark(agent, new()).NeedsGpuCapability);
        Assert.False(AgentEligibility.Mark(agent, new() { FiltersGpuResources = false }).NeedsGpuCapability);
    }

    [Fact]
    public void The_domain_counts_over_the_attribute_zone() => Assert.Equal(
        ["a", "old"], new[] { Agent("a"), Agent(null) }.Select(agent => Spread.ZoneOf(AgentPlace.Of(agent))));

    private static SlaveInfo Agent(string? zone) => new()
    {
        Hostname = "h",
        Attributes = Attributes.Parse("zone:old"),
        Domain = zone is null ? null : new() { FaultDomain = new(new("eu"), new(zone)) },
    };
}
