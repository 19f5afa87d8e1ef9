using System.Net;
using MesosOrleans.Cli.Doctor;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Networks;
using Xunit;

namespace MesosOrleans.Tests.Unit.Cli.Doctor;

public sealed class ForwarderChecksTests
{
    [Fact]
    public async Task A_forwarder_that_refuses_or_is_dead_gets_a_warning()
    {
        using var working = new StubResolver(StubResolver.NoError);
        using var refusing = new StubResolver(StubResolver.Refused);
        var dead = new IPEndPoint(IPAddress.Loopback, FreePorts.Next());

        var findings = await ForwarderChecks.Run([working.Address, refusing.Address, dead], TestContext.Current.CancellationToken);

        Assert.Equal(
            [$"Good {working.Address} resolves names", $"Warning {refusing.Address} answers REFUSED", $"Warning {dead} does not answer"],
            findings.Select(finding => $"{finding.Verdict} {finding.Says}"));
    }
}
