using System.Text.RegularExpressions;
using MesosOrleans.Tests.EndToEnd.Routes;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Networks;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Problems;

public sealed class BrokenShopTests : IAsyncDisposable
{
    private readonly string _cgroup = $"mesos-test-{Guid.NewGuid():N}";

    [Fact]
    public async Task Status_and_one_describe_give_the_cause_of_ten_faults()
    {
        Assert.SkipUnless(TestNetwork.IsPossible, "network namespaces need root");
        await using var network = await TestNetwork.Start(2);
        var (home, small) = (network.Machines[0], network.Machines[1]);
        using var mount = new TemporaryFolder();
        using var disk = new SmallDisk(mount.Path);
        await using var mesos = new Operator();
        var token = (await mesos.Run($"init --ip={home.Address} --work_dir=silo")).Split('=')[^1];
        await mesos.Start("silo --work_dir=silo --slave_ping_timeout=2s --max_slave_ping_timeouts=100", home);
        var agentLine = $"agent --join={token} --work_dir=agent --isolation=cgroups/mem --cgroups_root={_cgroup} "
            + "--image_providers=docker --docker_store_dir=store";
        var agent = await mesos.Start(agentLine, home);
        await mesos.Run("login", "ada", await mesos.Run("user add ada --roles=shop --unix_users=daemon"));
        await mesos.Run("login", "bob", await mesos.Run("user add bob --roles=blog --unix_users=bin"));
        await mesos.Run("publish allow shop --ports=8080");
        await mesos.Run("secret set shop-password", "ada", "swordfish");
        await mesos.Run("service run -", "ada", ShopTests.Shop);
        Assert.Matches("^No problems with 1 connected agent, 2 services and 2 jobs", await mesos.Run("status"));

        await Break("GREETING: ${GREETING}", "PGPASSWORD: wrong", "0 of 3 new copies.*password authentication failed");
        Assert.Matches("password authentication failed", await mesos.Run("logs --previous --stderr shop/web", "ada"));
        Assert.DoesNotMatch("shop", (await mesos.Try("status --json", "bob")).Printed);
        await Break("path: /,", "path: /wrong,", "the health check of /wrong failed: the answer was 404");
        await Break("mem: 64", "container: {type: MESOS, docker: {image: 'file:///no-such-image'}}", "cause:.*no-such-image");
        await Break("[python3, web.py]", "[python3, -c, \"b'x' * 2**29\"]", "cause:.*Memory limit exceeded");
        await Break("mem: 64", "mem: 64000", "less than 64000 MB of mem");
        await mesos.Run("quota set shop --limit=mem:1G --force");
        await Break("mem: 64", "mem: 2000", "cause:.*quota");

        await mesos.Start($"agent --join={token} --work_dir={mount.Path}/agent --probe_interval=1s", small);
        disk.Fill(mount.Path, inodes: false);
        await Break("dependencies: [migrate]", $"constraints: [[hostname, IS, {small.Address}]]", "shop/web is failing.*sick");
        Assert.Matches("is sick\n  cause:  disk: .* is full", (await mesos.Try("status")).Printed);
        File.Delete($"{mount.Path}/filler");
        await Eventually.Holds("the machine has recovered", async () => !Regex.IsMatch((await mesos.Try("status")).Printed, "is sick"));

        await Apply("so far', count(*) FROM orders", "so far', count(*) FROM ordres");
        await mesos.Refused("\"ordres\" does not exist", "job start shop/report", "ada");
        await IsExplained("shop/report", "run 1 of job shop/report has failed.*\"ordres\" does not exist");

        await agent.Kill9();
        await IsExplained("shop/db", $"shop/db is down\n  cause:  copy 0 is on {home.Address}, whose agent is disconnected");
        await mesos.Start(agentLine, home);

        Assert.Matches("(?s)goes down +shop/db +1 +its data.*moves +shop/web", await mesos.Run($"drain --dry_run {home.Address}"));
        Assert.Matches(
            $"waits +the drain of {small.Address} .*--max_machines_out allows 1",
            await mesos.Run($"drain --dry_run {home.Address} {small.Address}"));
        var database = Assert.Single(await mesos.Tasks("shop/db"));
        await mesos.Run($"drain --no-wait {home.Address}");
        await IsExplained("shop/db", "shop/db is down\n  cause:  no agent fits: [^\n]*out for maintenance");
        Assert.Matches(
            "kill +by the scheduler, because its machine is drained by admin", await mesos.Run($"describe task {database}", "ada"));

        Task Apply(string good, string bad) =>
            mesos.Run("service run - --no-wait --force", "ada", ShopTests.Shop.Replace(good, bad, StringComparison.Ordinal));

        async Task Break(string good, string bad, string cause)
        {
            await Apply(good, bad);
            await IsExplained("shop/web", cause);
        }

        async Task IsExplained(string name, string cause)
        {
            foreach (var (line, code) in new[] { ("status", 1), ($"describe {name}", 0) })
            {
                Answer? last = null;
                var wait = Eventually.Holds(cause, async () =>
                    (last = await mesos.Try(line, "ada")).Code == code && Regex.IsMatch(last.Printed, cause, RegexOptions.Singleline));
                Assert.True((await Task.WhenAny(wait)).IsCompletedSuccessfully, $"'{line}' never said '{cause}': {last}");
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await using var sweep = TestShell.Start("find /sys/fs/cgroup -depth -type d -path \"*/$1*\" -exec rmdir {} +", _cgroup);
        await sweep.Exit();
    }
}
