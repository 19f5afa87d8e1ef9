using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;
using static MesosOrleans.Tests.EndToEnd.Installed.InstalledCluster;

namespace MesosOrleans.Tests.EndToEnd.Installed;

/// <summary>PostgreSQL under pgbench is saved to an S3 server by both recipes of the guide, and each backup has a sound database.</summary>
[Collection(SharedInstalledCluster.Name)]
public sealed class InstalledDatabaseTests(InstalledCluster cluster)
{
    private const string Programs = "export PATH=$(echo /usr/lib/postgresql/*/bin):$PATH PGHOST=127.0.0.1 PGDATABASE=postgres";

    private const string Volume = "container: {type: MESOS, volumes: [{containerPath: data, mode: RW, persistent: {size: 512}}]}";

    private const string Bank = $"""
        {Programs} PGPORT=15432
        [ -d data/db ] || initdb -D data/db
        (
            until pg_isready -q; do sleep 0.1; done
            [ -e data/ready ] || (pgbench -i -q && touch data/ready)
            exec pgbench -n -c 2 -R 200 -T 9999
        ) &
        exec postgres -D data/db -k '' -c max_wal_size=64MB
        """;

    /// <summary>Prints the number of transfers if all balances agree. The files beside a dump were in use, and do not count.</summary>
    private const string Audit = $"""
        set -e; {Programs} PGPORT=15433
        [ ! -e data/dump.sql ] || (rm -r data/db && initdb -N -D data/db) >&2
        pg_ctl start -D data/db -o "-k '' -F" -l log >&2
        [ ! -e data/dump.sql ] || psql -q -v ON_ERROR_STOP=1 -f data/dump.sql >&2
        psql -At -c 'select count(*) from pgbench_history having sum(delta) = all (values
            ((select sum(abalance) from pgbench_accounts)), ((select sum(tbalance) from pgbench_tellers)),
            ((select sum(bbalance) from pgbench_branches)))'
        pg_ctl stop -D data/db -m immediate >&2
        """;

    private const string ByDump = $"before: '{Programs} PGPORT=15432; pg_dump -f data/dump.sql', after: rm -f data/dump.sql";

    [Fact, Trait("Category", "Long")]
    public async Task Twenty_backups_of_a_busy_database_restore_with_their_balances()
    {
        await StartS3();
        await cluster.Run("""
            echo bank-key | mesos secret set bank-key; echo bank | mesos secret set s3-id; echo bank-secret | mesos secret set s3-key
            """, Ada);
        await Deploy("audit", "exec sleep 100000", "");
        foreach (var recipe in new[] { "stop: true", ByDump })
        {
            await Deploy("bank", Bank, BackupOf(recipe));
            for (var round = 0; round < 10; round++)
            {
                await AwaitTransfers();
                await cluster.Run("mesos volumes backup bank#0", Ada);
            }
        }

        await cluster.Run($"cat > audit <<'END'\n{Audit}\nEND", Ada);
        List<int> transfers = [];
        foreach (var backup in (await cluster.Json("mesos volumes backups bank", Ada)).AsArray().Reverse())
        {
            Assert.Equal("good", (string?)backup!["state"]);
            await cluster.Run($"mesos volumes restore audit#0 --from=bank#0 --backup={backup["id"]}", Ada);
            await Eventually.Holds("the copy runs", async () => (await cluster.First.Try("mesos exec audit -- true", Ada)).Code == 0);
            transfers.Add(int.Parse(await cluster.Run("mesos exec audit -- sh -c \"$(cat audit)\"", Ada), null));
        }

        Assert.Equal(20, transfers.Count);
        Assert.Equal(transfers.Distinct().Order(), transfers);
        await cluster.Run("mesos service stop bank --destroy_volumes; mesos service stop audit --destroy_volumes", Ada);
        await cluster.Run("systemctl stop minio");
    }

    private string BackupOf(string recipe) => $$"""
        backup: {repository: 's3:http://{{cluster.First.Address}}:9000/backups/bank', passwordSecret: bank-key, keep: {last: 20},
            secretEnv: {AWS_ACCESS_KEY_ID: s3-id, AWS_SECRET_ACCESS_KEY: s3-key}, {{recipe}} },
        """;

    private Task<string> Deploy(string name, string script, string fields) => cluster.Run($$"""
        mesos service run - <<'END'
        {id: {{name}}, cpus: 0.5, mem: 512, cmd: {{JsonValue.Create(script).ToJsonString()}}, {{fields}} {{Volume}} }
        END
        """, Ada);

    /// <summary>Each backup must find pgbench at work.</summary>
    private Task AwaitTransfers()
    {
        const string Count = $"mesos exec bank -- sh -c '{Programs}; psql -At -p 15432 -c \"select count(*) from pgbench_history\"'";
        string? first = null;
        return Eventually.Holds("pgbench writes", async () =>
        {
            var answer = await cluster.First.Try(Count, Ada);
            if (answer.Code != 0) return false;

            first ??= answer.Printed;
            return answer.Printed != first;
        });
    }

    private async Task StartS3()
    {
        File.Copy($"{Repository.Root}/artifacts/minio/bin/minio", $"{cluster.Shared}/minio");
        await cluster.Run($"""
            systemd-run --unit=minio -E MINIO_ROOT_USER=bank -E MINIO_ROOT_PASSWORD=bank-secret -E MINIO_UPDATE=off -E MINIO_BROWSER=off \
                -E HOME=/root /srv/shared/minio server --address {cluster.First.Address}:9000 /var/lib/minio
            """);
        var health = $"curl -fs http://{cluster.First.Address}:9000/minio/health/ready";
        await Eventually.Holds("MinIO listens", async () => (await cluster.First.Try(health)).Code == 0);
    }
}
