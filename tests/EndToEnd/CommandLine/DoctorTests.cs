using System.Data.Common;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support.Postgres;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.CommandLine;

/// <summary>What <c>mesos doctor</c> says of this machine beside a running cluster.</summary>
[Collection(SharedLocalCluster.Name)]
public sealed class DoctorTests(LocalCluster cluster)
{
    [Fact]
    public async Task Where_the_silo_answers_and_the_rest_is_free_nothing_is_bad()
    {
        var port = cluster.Master.Split(':')[1];
        var answer = await Mesos.Run("doctor", $"--port={port}", "--agent_port=0", $"--master={cluster.Master}", $"--work_dir={cluster.Folder}", "--json");

        var findings = JsonNode.Parse(answer.Printed)!.AsArray();
        Assert.Equal(0, answer.Code);
        Assert.DoesNotContain(findings, finding => (string)finding!["verdict"]! == "Bad");
        Assert.Contains(findings, finding => (string)finding!["says"]! == $"{port}: the silo answers");
        Assert.Contains(findings, finding => (string)finding!["check"]! == "clock skew" && (string)finding["verdict"]! == "Good");
        foreach (var check in new[] { "programs", "host name", "disk", "clock", "containers", "cgroups", "open files", "processes" })
            Assert.Contains(findings, finding => (string)finding!["check"]! == check);
    }

    [Fact]
    public async Task A_taken_port_a_master_that_is_away_and_a_dead_database_are_bad_and_give_code_1()
    {
        using var stranger = new TcpListener(IPAddress.Loopback, 0);
        stranger.Start();
        var taken = ((IPEndPoint)stranger.LocalEndpoint).Port;

        // Port 1 is nobody's.
        var answer = await Mesos.Run(
            "doctor", $"--port={taken}", "--agent_port=0", "--master=127.0.0.1:1", "--cluster_database=Host=127.0.0.1;Port=1;Username=u;Password=hush;Database=d");

        Assert.Equal(1, answer.Code);
        Assert.Matches($"BAD   port of the silo +{taken} is taken by another program", answer.Printed);
        Assert.Matches("BAD   master +127.0.0.1:1 does not answer", answer.Printed);
        Assert.Matches("BAD   database +127.0.0.1:1 cannot be reached", answer.Printed);
        Assert.Contains("-> ", answer.Printed, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", answer.Printed + answer.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_database_is_good_only_if_it_takes_the_login()
    {
        await using var server = await PostgresServer.Start();
        var good = server.ConnectionString();
        var wrong = new DbConnectionStringBuilder { ConnectionString = good, ["Password"] = "hush" }.ConnectionString;

        Assert.Equal(("Good", $"127.0.0.1:{server.Port}/postgres accepts the login"), await Says(good));
        Assert.Equal(("Bad", $"127.0.0.1:{server.Port} refuses the login: password authentication failed for user \"postgres\""), await Says(wrong));
        Assert.Equal(("Bad", $"127.0.0.1:{server.Port} refuses the login: database \"missing\" does not exist"), await Says(server.ConnectionString("missing")));

        static async Task<(string, string)> Says(string database)
        {
            var answer = await Mesos.Run("doctor", "--port=0", "--agent_port=0", "--json", $"--cluster_database={database}");
            Assert.DoesNotContain("hush", answer.Printed + answer.Errors, StringComparison.Ordinal);
            var finding = JsonNode.Parse(answer.Printed)!.AsArray().Single(one => (string)one!["check"]! == "database")!;
            return ((string)finding["verdict"]!, (string)finding["says"]!);
        }
    }
}
