using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support.Networks;
using MesosOrleans.Tests.Support.Postgres;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.CommandLine;

/// <summary>A silo, <c>mesos log</c> and <c>mesos doctor</c> with a PostgreSQL on another machine.</summary>
public sealed class DatabaseTlsTests : IAsyncDisposable
{
    private readonly Operator _mesos = new();

    public ValueTask DisposeAsync() => _mesos.DisposeAsync();

    [Fact]
    public async Task A_database_on_another_machine_is_verified_unless_its_address_says_otherwise()
    {
        Assert.SkipUnless(TestNetwork.IsPossible, "network namespaces need root");
        await using var network = await TestNetwork.Start(1);
        await using var server = await PostgresServer.Start(network.Machines[0].Place);
        var uri = $"postgresql://postgres:not-a-secret@{network.Machines[0].Address}:{server.Port}/postgres";

        await IsRefused(uri, "the server offers no TLS");
        Assert.Contains("sslmode=disable", (await _mesos.Try($"log status --log_replicas={uri}")).Printed, StringComparison.Ordinal);
        Assert.Equal("Warning", (string?)(await Diagnose($"{uri}?sslmode=prefer"))["verdict"]);
        await _mesos.Run($"log initialize --log_replicas={uri}?sslmode=prefer");

        var misnamed = _mesos.Write("misnamed.crt", await server.EnableTls(address: "192.0.2.1"));
        await IsRefused($"{uri}?sslrootcert={misnamed}", "must be valid for this host");

        var authority = _mesos.Write("ca.crt", await server.EnableTls());
        await IsRefused(uri, "sslrootcert=FILE");
        Assert.Equal("Good", (string?)(await Diagnose($"{uri}?sslrootcert={authority}"))["verdict"]);
        await _mesos.Run($"log status --log_replicas={uri}?sslrootcert={authority}");
    }

    private async Task IsRefused(string database, string cause)
    {
        await _mesos.Refused(cause, $"silo --work_dir=silo {Operator.OnLoopback()} --cluster_database={database}");

        var finding = await Diagnose(database);
        Assert.Equal("Bad", (string?)finding["verdict"]);
        Assert.Contains(cause, (string?)finding["advice"], StringComparison.Ordinal);
    }

    private async Task<JsonNode> Diagnose(string database)
    {
        var answer = await _mesos.Try($"doctor --port=0 --agent_port=0 --json --cluster_database={database}");
        return JsonNode.Parse(answer.Printed)!.AsArray().Single(one => (string?)one!["check"] == "database")!;
    }
}
