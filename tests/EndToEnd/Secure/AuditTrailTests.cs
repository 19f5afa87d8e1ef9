using MesosOrleans.Tests.Support.Networks;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Secure;

public sealed class AuditTrailTests
{
    [Fact]
    public async Task The_trail_names_each_change_and_exec_holds_no_secret_and_outlives_its_silo()
    {
        Assert.SkipUnless(TestNetwork.IsPossible, "network namespaces need root");
        await using var network = await TestNetwork.Start(2);
        var (center, edge) = (network.Machines[0], network.Machines[1]);
        await using var mesos = new Operator();
        var token = (await mesos.Run($"init --ip={center.Address} --work_dir=silo")).Split('=')[^1];
        var silo = await mesos.Start("silo --work_dir=silo", center);
        await mesos.Start($"agent --join={token} --work_dir=agent", edge);
        await mesos.Run("login", "ada", await mesos.Run("user add ada --roles=shop --unix_users=daemon"));
        await mesos.Run("secret set key", "ada", "swordfish");
        await mesos.Run("service run --name=web --command='exec sleep 1000 # swordfish'", "ada");
        await mesos.Run("exec web -- echo swordfish", "ada");
        await mesos.Refused("manage_access", "token create", "ada");
        await mesos.Refused("manage_access", "audit", "ada");
        await mesos.Run($"undrain {edge.Address}");
        await mesos.Run("quota set shop --limit=cpus:4 --force");
        var before = await mesos.Run("audit");

        await silo.Kill9();
        await mesos.Start("silo --work_dir=silo", center);

        Assert.Equal(before, await mesos.Run("audit"));
        Assert.Matches(
            $@"(?s){edge.Address} +accepted +join agent .*admin .*accepted \(200\) +POST /v2/users name=ada kind=member roles=shop"
            + @".*ada .*PUT /v2/secrets/key.*ada .*id=/?web.*ada +agent \S+ +accepted +exec Launch web\.instance"
            + $@".*ada .*refused \(403\) +POST /v2/tokens.*admin .*machines/undrain machines={edge.Address}.*admin .*role=shop",
            before);
        Assert.DoesNotMatch("swordfish|c3dvcmRmaXNo", before);
        var own = (await mesos.Json("audit --by=ada --since=1hrs")).AsArray();
        Assert.Equal(["ada"], own.Select(one => (string)one!["principal"]!).Distinct());
    }
}
