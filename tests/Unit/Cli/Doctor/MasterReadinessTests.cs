using System.Text;
using MesosOrleans.Cli.Doctor;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.Cli.Doctor;

public sealed class MasterReadinessTests
{
    [Theory]
    [InlineData("503 Service Unavailable", "", "is not ready: a; b")]
    [InlineData("404 Not Found", "", "answers")]
    [InlineData("401 Unauthorized", "", "answers")]
    [InlineData("404 Not Found", "no quorum", "is not ready: no quorum")]
    public async Task The_doctor_asks_for_readiness_and_falls_back_to_health(string ready, string health, string says)
    {
        using var silo = new HttpFileServer();
        silo.Put("/master/ready", ready, "Content-Length: 4", "a\nb\n"u8.ToArray());
        silo.Put("/master/health", Encoding.UTF8.GetBytes(health));

        var finding = await ClusterProbe.Master(new Uri($"http://{silo.Address}"), null, TimeProvider.System, CancellationToken.None);

        Assert.Equal((says == "answers" ? Verdict.Good : Verdict.Bad, $"{silo.Address} {says}"), (finding.Verdict, finding.Says));
    }
}
