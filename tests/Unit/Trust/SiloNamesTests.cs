using System.Net;
using MesosOrleans.Authentication;
using MesosOrleans.Security;
using MesosOrleans.Silo.Security;
using Xunit;

namespace MesosOrleans.Tests.Unit.Trust;

public sealed class SiloNamesTests
{
    [Fact]
    public void Further_names_are_certified_and_follow_the_silos_own_addresses_in_a_token()
    {
        var first = SiloIdentity.Describe(IPAddress.Parse("10.0.0.1"), 5050, "10.0.0.1", "Mesos.Example.com., fd00::1,10.0.0.1");
        var second = SiloIdentity.Describe(IPAddress.Parse("10.0.0.2"), 5050, "10.0.0.2", "mesos.example.com");
        var key = SealingKey.Create();
        var state = new AccessState { Authorities = [CertificateAuthority.Create(key, DateTimeOffset.UtcNow)], Silos = [first, second] };

        var token = JoinToken.Parse(new AccessView(state, new([key]), TimeSpan.FromDays(1)).Format(JoinToken.Agent, new("id", "secret")));

        Assert.Equal(["10.0.0.1", "mesos.example.com", "fd00::1"], first.Names);
        Assert.Equal("10.0.0.1:5050,10.0.0.2:5050,mesos.example.com:5050,[fd00::1]:5050", token.Masters);
    }

    [Theory, InlineData("10.0.0.1", true), InlineData("203.0.113.7", false)]
    public void Only_an_agent_on_the_silos_own_machine_shares_its_names(string source, bool isAllowed)
    {
        var silo = SiloIdentity.Describe(IPAddress.Parse("10.0.0.1"), 5050, "10.0.0.1", "mesos.example.com,203.0.113.7");

        Assert.Equal(isAllowed, AccessRules.ValidateClaim("mesos.example.com", source, new() { Silos = [silo] }, holder: null) is null);
    }

    [Theory, InlineData("*.example.com"), InlineData("a.example.com:443"), InlineData("a,,b")]
    public void What_is_no_name_is_refused_with_its_flag(string names)
    {
        var refusal = Assert.Throws<CredentialsException>(() => SiloIdentity.Describe(IPAddress.Parse("10.0.0.1"), 5050, "h", names));

        Assert.Contains("--silo_names", refusal.Message, StringComparison.Ordinal);
    }
}
