using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary><c>/master/ready</c> of a silo whose databases fail, as the health check of the containers sees it.</summary>
public sealed class ReadinessTests
{
    private readonly int _port = FreePorts.Next();

    [Fact, Trait("Category", "Long")]
    public async Task A_silo_tells_anybody_why_it_cannot_serve_and_is_ready_again_when_its_databases_are()
    {
        using var folder = new TemporaryFolder();
        await using var database = await PostgresServer.Start();
        await using var log = await PostgresServer.Start();

        database.Pause();
        await using var silo = TestProgram.Start(
            "Silo", $"--port={_port}", $"--work_dir={folder.Path}/silo", $"--cluster_database={database.ConnectionString()}",
            $"--log_replicas={log.ConnectionString()}", "--authenticate_http_readonly",
            $"--credentials={GuardedCluster.Write(folder.Path)}");
        await Reports("the silo is starting");
        database.Resume();
        await Reports(null);

        foreach (var (server, reason) in new[] { (database, "the cluster database does not answer"), (log, "log has no quorum") })
        {
            server.Pause();
            await Reports(reason);
            server.Resume();
            await Reports(null);

            await server.Kill();
            await Reports(reason);
            await server.Restart();
            await Reports(null);
        }
    }

    private Task Reports(string? reason) => Eventually.Holds(reason ?? "the silo is ready", async () =>
    {
        await using var check = TestProgram.StartCommand([$"{Repository.Root}/deploy/bin/healthy", $"{_port}", "/master/ready"]);
        return await check.Exit() == (reason is null ? 0 : 1) && check.Printed.Contains(reason ?? "", StringComparison.Ordinal);
    });
}
