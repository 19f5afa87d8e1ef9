using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Installed;

/// <summary>A team that one command has made, and for which no machine has an account.</summary>
[Collection(SharedInstalledCluster.Name)]
public sealed class InstalledTeamTests(InstalledCluster cluster)
{
    private const string Member = "cy";

    /// <summary>Like the entry points of official images, this starts as root, changes owners and drops to other users.</summary>
    private const string Start = """
        set -e
        PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
        chown -R postgres:postgres /data
        mkdir -p /run/web; echo "user www-data; pid /run/web/pid; events {}
        http { access_log /dev/stdout; client_body_temp_path /run/web/b;
          proxy_temp_path /run/web/p; fastcgi_temp_path /run/web/f; uwsgi_temp_path /run/web/u; scgi_temp_path /run/web/s;
          server { listen $PORT0; root /etc; } }" > /run/web/conf
        /usr/sbin/nginx -e stderr -c /run/web/conf
        as='/usr/bin/setpriv --reuid=postgres --regid=postgres --clear-groups'
        $as mkdir -p /data/redis
        $as redis-server --port 0 --unixsocket /tmp/redis --dir /data/redis --daemonize yes
        [ -d /data/db ] || $as initdb /data/db --pwfile=/run/password --no-locale --no-sync
        exec $as postgres -D /data/db -h '' -k /tmp
        """;

    private const string Sql = "psql -U postgres -h /tmp -Atc";

    private const string Read = $"""
        {Sql} 'select * from orders'; redis-cli -s /tmp/redis get order; wget -qO- http://127.0.0.1:$PORT0/image
        stat -c %U /data/db/PG_VERSION /data/redis/dump.rdb /run/web/b
        """;

    private const string Expected = "7\n7\ninstalled-test-image\npostgres\npostgres\nwww-data";

    [Fact]
    public async Task Servers_that_start_as_root_keep_their_data_and_owners_through_an_update_a_move_and_a_restore()
    {
        await cluster.Run($"useradd --user-group --create-home {Member}; install -d -m 1777 /srv/shared/farm; mesos team add farm");
        var code = await cluster.Run($"mesos user add {Member} --team=farm");
        await cluster.Run($"echo '{code}' | mesos login; echo open sesame | mesos secret set farm-key", Member);
        await Deploy("one");
        await Exec($"redis-cli -s /tmp/redis set order 7; redis-cli -s /tmp/redis save; {Sql} 'create table orders as select 7'");

        await Deploy("two");
        Assert.Equal(Expected, await Exec(Read));

        var former = await HostOfCopy();
        var nodes = (await cluster.Json("mesos agents")).AsArray().Select(agent => (string?)agent!["hostname"]);
        var target = nodes.First(host => host != former);
        await cluster.Run($"mesos volumes move store#0 {target}", Member);
        Assert.Equal(Expected, await Exec(Read));
        Assert.Equal(target, await HostOfCopy());

        await cluster.Run("mesos volumes backup store#0", Member);
        await Exec($"redis-cli -s /tmp/redis flushall; {Sql} 'drop table if exists orders'");
        await cluster.Run("mesos volumes restore store#0", Member);
        Assert.Equal(Expected, await Exec(Read));

        var listed = await cluster.Run("mesos volumes export store#0 --stop | tar tv --numeric-owner ./db/PG_VERSION", Member);
        Assert.Contains(await cluster.Run("echo $(id -u postgres)/$(id -g postgres)"), listed.Split(' '));
        await cluster.Run("mesos service stop store --destroy_volumes", Member);
    }

    private async Task<string?> HostOfCopy() => (string?)(await cluster.Json("mesos service status store", Member))["tasks"]![0]!["host"];

    private Task<string> Deploy(string version) => cluster.Run($$"""
        mesos service run - <<'END'
        {id: store, cpus: 0.5, mem: 512, env: {VERSION: {{version}} }, cmd: {{JsonValue.Create(Start).ToJsonString()}},
         secrets: {key: {source: farm-key} }, backup: {repository: /srv/shared/farm/store, passwordSecret: farm-key, stop: true},
         container: {type: MESOS, docker: {image: '{{cluster.Image}}'}, volumes: [{containerPath: /run/password, secret: key},
           {containerPath: data, mode: RW, persistent: {size: 256} }, {containerPath: /data, hostPath: data, mode: RW}]} }
        END
        """, Member);

    /// <summary>PostgreSQL starts last, so the script finds all three servers.</summary>
    private async Task<string> Exec(string script)
    {
        const string Ready = $"mesos exec store -- {Sql} 'select 1'";
        await Eventually.Holds("the servers answer", async () => (await cluster.First.Try(Ready, Member)).Code == 0);
        return await cluster.Run($"mesos exec store -i -- sh -e <<'END'\n{script}\nEND", Member);
    }
}
