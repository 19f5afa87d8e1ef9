using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Networks;
using Xunit;
using static MesosOrleans.Tests.EndToEnd.Volumes.VolumeCluster;

namespace MesosOrleans.Tests.EndToEnd.Volumes;

/// <summary>Backups go to a real S3 server, with Debian's restic and with the latest.</summary>
public sealed class S3BackupTests(VolumeCluster cluster) : IClassFixture<VolumeCluster>
{
    private const string Login = "s3-login";

    [Theory]
    [InlineData("bucket"), InlineData("bucket-new")]
    public async Task A_cut_connection_damages_no_backup_and_a_bucket_that_is_gone_is_not_made_anew(string name)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "tasks of other users need root");
        var address = $"127.0.0.1:{FreePorts.Next()}";
        var bucket = $"{cluster.Mesos.Folder}/s3-{name}/{name}";
        await using var server = await StartServer(address, Path.GetDirectoryName(bucket)!);
        using var relay = new TcpRelay(address);
        await cluster.Ada($"secret set {name}-login", Login);
        await cluster.Ada("service run -", Service(name, "exec sleep 100000", PolicyOf(relay.Address, name)));
        await cluster.Shell($"head -c 400000 /dev/urandom | tee {name}.blob > '{(await cluster.Copy(name)).Directory}/blob'");
        await cluster.Ada($"volumes backup {name}#0");

        relay.MaxAnswerBytes = 100_000;
        await cluster.Mesos.Refused("EOF", $"volumes restore {name}#0", "ada");
        Assert.Equal("good", (string?)(await cluster.Mesos.Json($"volumes backups {name}", "ada"))[0]!["state"]);
        relay.MaxAnswerBytes = long.MaxValue;
        await cluster.Ada($"volumes restore {name}#0");
        var restored = await cluster.Copy(name);
        await cluster.Shell($"cmp {name}.blob '{restored.Directory}/blob'");

        Directory.Delete(bucket, recursive: true);
        await cluster.Mesos.Refused("bucket does not exist", $"volumes backup {name}#0", "ada");

        Assert.False(Directory.Exists(bucket));
        Assert.Equal(restored, await cluster.Copy(name));
        await cluster.Ada($"service stop {name} --destroy_volumes");
    }

    private static string PolicyOf(string address, string name) => $$"""
        backup: {repository: 's3:http://{{address}}/{{name}}', passwordSecret: backup-key, stop: true,
          secretEnv: {AWS_ACCESS_KEY_ID: {{name}}-login, AWS_SECRET_ACCESS_KEY: {{name}}-login} },
        """;

    private static async Task<TestProgram> StartServer(string address, string folder)
    {
        const string Script = $"""
            export HOME=$2.home MINIO_ROOT_USER={Login} MINIO_ROOT_PASSWORD={Login} MINIO_UPDATE=off MINIO_BROWSER=off
            exec "$3" server --address "$1" "$2"
            """;
        var server = TestShell.Start(Script, address, folder, $"{Repository.Root}/artifacts/minio/bin/minio");
        await Eventually.Holds("MinIO listens", async () =>
        {
            await using var probe = TestShell.Start("curl -fs --noproxy '*' http://$1/minio/health/cluster", address);
            return await probe.Exit() == 0;
        });
        return server;
    }
}
