using MesosOrleans.Cli.Local;
using MesosOrleans.Flags;
using Xunit;

namespace MesosOrleans.Tests.Unit.Flags;

/// <summary>A setting of Mesos 1.x that closes a cluster is honoured, or stops the start.</summary>
public sealed class ProtectionSettingsTests
{
    private const string Tls = "--tls_cert=/c --tls_key=/k --tls_ca=/a";

    [Theory]
    [InlineData("silo", "authenticate_agents", "authenticate_slaves")]
    [InlineData("silo", "authenticate_frameworks", "authenticate")]
    [InlineData("silo", "authenticate_http_frameworks", "authenticate")]
    [InlineData("silo", "authenticate_http_readonly", "authenticate_http")]
    [InlineData("silo", "authenticate_http_readwrite", "authenticate_http")]
    [InlineData("agent", "authenticate_http_readonly", "authenticate_http")]
    [InlineData("agent", "authenticate_http_readwrite", "authenticate_http")]
    public void A_later_name_switches_authentication_on(string program, string name, string ours)
    {
        var (secrets, variable) = (program == "silo" ? "--credentials=/c" : "--credential=/c", $"MESOS_{name.ToUpperInvariant()}");

        Assert.Equal("true", Parse(program, $"{secrets} --{name}").Shown[ours]);
        Assert.Equal("true", Parse(program, $"{secrets} {variable}=1").Shown[ours]);
        Assert.Equal("false", Parse(program, $"{secrets} {variable}=true --no-{name}").Shown[ours]);
        Assert.Contains(variable, Assert.Throws<FlagException>(() => Parse(program, $"{variable}=true")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void True_wins_over_false_with_a_warning()
    {
        var values = Parse("silo", "--credentials=/c MESOS_AUTHENTICATE_HTTP_READWRITE=true --no-authenticate_http_readonly");

        Assert.True(values.Get(SecurityFlags.AuthenticateHttp));
        Assert.StartsWith("--authenticate_http_readonly=false has no effect", Assert.Single(values.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("silo", "LIBPROCESS_SSL_ENABLED=true")]
    [InlineData("agent", "LIBPROCESS_SSL_ENABLED=1")]
    [InlineData("silo", "SSL_ENABLED=true SSL_KEY_FILE=/k")]
    [InlineData("silo", "LIBPROCESS_SSL_REQUIRE_CERT=true LIBPROCESS_SSL_ENABLED=true " + Tls)]
    [InlineData("silo", "MESOS_firewall_rules=file:///rules")]
    [InlineData("silo", "MESOS_AUTHORIZERS=ldap")]
    [InlineData("agent", "MESOS_ACLS=file:///acls")]
    [InlineData("local", "MESOS_SECCOMP_PROFILE_NAME=default.json")]
    public void Protection_that_is_not_given_is_refused_by_name(string program, string settings) => Assert.StartsWith(
        $"the variable {settings.Split('=')[0]} is not supported",
        Assert.Throws<FlagException>(() => Parse(program, settings)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("silo", "LIBPROCESS_SSL_ENABLED=true " + Tls)]
    [InlineData("silo", "LIBPROCESS_SSL_ENABLED=false LIBPROCESS_SSL_REQUIRE_CERT=true SSL_ENABLED=true")]
    [InlineData("silo", "MESOS_AUTHORIZERS=local MESOS_HTTP_FRAMEWORK_AUTHENTICATORS=basic")]
    [InlineData("agent", "MESOS_ENFORCE_CONTAINER_PORTS=false")]
    [InlineData("local", "MESOS_ACLS=file:///acls")]
    public void A_setting_that_asks_for_no_more_than_we_do_is_accepted(string program, string settings) =>
        Assert.Null(Record.Exception(() => Parse(program, settings)));

    internal static FlagValues Parse(string program, string settings)
    {
        var words = $"--work_dir=/w MESOS_MASTER=h:1 {settings}".Split(' ').ToLookup(word => word[0] == '-');
        var set = program switch { "silo" => SiloFlags.Set, "agent" => AgentFlags.Set, _ => LocalFlags.Set };
        return set.Parse([.. words[true]], words[false].Select(one => one.Split('=')).ToDictionary(one => one[0], one => (string?)one[1]));
    }
}
