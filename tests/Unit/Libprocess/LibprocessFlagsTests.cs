using MesosOrleans.Flags;
using MesosOrleans.Tests.Unit.Flags;
using Xunit;

namespace MesosOrleans.Tests.Unit.Libprocess;

public sealed class LibprocessFlagsTests
{
    private const string Secured = "--ip=192.0.2.1 --authenticate --authenticate_slaves --authenticate_http --credentials=/c "
        + "--tls_cert=/a --tls_key=/b --tls_ca=/c";

    [Theory]
    [InlineData("--ip=127.0.0.1", true), InlineData("--no-libprocess", false), InlineData("--ip=192.0.2.1 --insecure", true)]
    [InlineData(Secured, false), InlineData(Secured + " --libprocess --libprocess_networks=192.0.2.0/24,198.51.100.1/32", true)]
    public void A_secured_silo_serves_libprocess_only_when_asked(string flags, bool isOn) =>
        Assert.Equal(isOn, LibprocessFlags.IsOn(ProtectionSettingsTests.Parse("silo", flags)));

    [Theory]
    [InlineData("--libprocess_networks=192.0.2.1/8", "not a network"), InlineData("--libprocess_networks=::/0", "not a network")]
    [InlineData("--libprocess_address=192.0.2.1", "not an address"), InlineData("--libprocess_downgrade", "without TLS")]
    [InlineData(Secured + " --libprocess_address=192.0.2.1:5050", "without --libprocess")]
    public void A_value_that_would_have_no_effect_is_refused(string flags, string reason) =>
        Assert.Contains(reason, Assert.Throws<FlagException>(() => ProtectionSettingsTests.Parse("silo", flags)).Message);
}
