using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>Who has a silo change the replicas of its log: somebody who does not know its databases, and whom <c>change_log</c> allows it.</summary>
public sealed class LogThroughSiloTests
{
    private const string Rules = """{"change_log": [{"principals": {"values": ["ada"]}, "replicas": {"type": "ANY"}}]}""";

    [Fact, Trait("Category", "Long")]
    public async Task A_silo_changes_the_replicas_of_its_log_for_whom_a_rule_allows_it_and_for_nobody_else()
    {
        await using var server = await PostgresServer.Start();
        var (first, second) = (await server.CreateDatabase("first"), await server.CreateDatabase("second"));
        using var folder = new TemporaryFolder();
        var credentials = GuardedCluster.Write(folder.Path);
        await using var cluster = await TestCluster.Start(0, $"--log_replicas={first}", $"--credentials={credentials}", $"--acls={Rules}");
        await Eventually.Holds("the registry is there", async () => (await cluster.Get("/registrar(1)/registry")).AsObject().Count > 0);

        Task<string> Change(int code, string said, string change, string replica, string? principal)
        {
            var who = principal is null ? [] : new[] { $"--credential={Written(folder.Path, principal)}" };
            return Run(code, said, ["log", $"{change}-replica", $"--master={cluster.Master}", $"--replica={replica}", .. who]);
        }

        await Change(1, "requires a login", "add", second, null);
        await Change(1, "no rule of --acls allows principal bob change_log", "add", second, "bob");
        await Change(1, "is not a replica of the log", "remove", $"127.0.0.1:{server.Port}/second", "ada");
        Assert.Contains("one replica decides", await Run(0, "", ["log", "status", $"--log_replicas={first}"]), StringComparison.Ordinal);

        Assert.Contains("Version 2: 2 of 2 decide", await Change(0, "", "add", second, "ada"), StringComparison.Ordinal);
        Assert.Contains("2 of 2 replicas decide", await Run(0, "", ["log", "status", $"--log_replicas={first}"]), StringComparison.Ordinal);
        await Change(1, "only 1 answer and have everything", "reset", $"127.0.0.1:{server.Port}/second", "ada");
    }

    private static string Written(string folder, string principal)
    {
        var path = Path.Combine(folder, $"credential-{principal}");
        File.WriteAllText(path, $"{principal} {principal}-s3cret");
        return path;
    }

    private static async Task<string> Run(int code, string said, string[] arguments)
    {
        await using var program = TestProgram.Start("Cli", arguments);
        Assert.True(await program.Exit() == code, program.Output);
        Assert.Contains(said, program.Output, StringComparison.Ordinal);
        return program.Printed;
    }
}
