using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Networks;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Secure;

public sealed class LoginTests
{
    [Fact]
    public async Task A_login_outlasts_a_silo_that_misses_the_first_handshake()
    {
        await using var mesos = new Operator();
        await mesos.Run($"init {Operator.OnLoopback()} --work_dir=silo");
        var silo = await mesos.Start("silo --work_dir=silo");
        var code = await mesos.Run("user add ada --roles=shop --unix_users=daemon");

        silo.Signal("STOP");
        await using var login = mesos.Begin($"login {code}", "ada");
        await login.Says("trying again");
        silo.Signal("CONT");

        Assert.Equal(0, await login.Exit());
    }

    [Fact]
    public async Task A_user_is_updated_switches_between_clusters_and_logs_out()
    {
        Assert.SkipUnless(TestNetwork.IsPossible, "network namespaces need root");
        await using var network = await TestNetwork.Start(2);
        var (live, other) = (network.Machines[0].Address, network.Machines[1].Address);
        await using var mesos = new Operator();
        await mesos.Run($"init --ip={live} --work_dir=silo");
        await mesos.Start("silo --work_dir=silo", network.Machines[0]);
        await mesos.Run("login", "ada", await mesos.Run("user add ada --roles=shop --unix_users=daemon"));

        await mesos.Run("user update ada --roles=ads");
        Assert.Equal("ada (member; roles ads; Unix users daemon)", await mesos.Run("whoami", "ada"));
        await mesos.Refused("register_frameworks", "secret set key --role=shop", "ada", "x");
        await mesos.Refused("manage_access", "user update ada --kind=operator", "ada");
        await mesos.Refused("last operator", "user update admin --kind=reader");

        var code = await mesos.Run("user update ada --new_secret");
        await mesos.Refused("refused authentication", "whoami", "ada");
        await mesos.Run("login", "ada", code);
        await mesos.Run("logout", "ada");
        await mesos.Refused("not logged in", "logout", "ada");

        await mesos.Run($"init --ip={other} --work_dir=other");
        Assert.Matches($@"\* +{other}:5050 +admin\n- +{live}:5050 +admin", await mesos.Run("cluster list"));
        Assert.Equal("admin (operator)", await mesos.Run($"whoami --master={live}:5050"));
        await mesos.Refused("matches 2 clusters", "cluster use 5050");
        await mesos.Run($"cluster use {live}");

        // Nothing listens at the proxy's address.
        TestProgram.Variables.Value = new Dictionary<string, string> { ["https_proxy"] = $"http://127.0.0.1:{FreePorts.Next()}" };
        Assert.Equal("admin (operator)", await mesos.Run("whoami"));

        mesos.Write("other/security/settings.json", "");
        await mesos.Refused("settings.json is empty", "silo --work_dir=other", on: network.Machines[1]);
        File.Delete($"{mesos.Folder}/other/security/settings.json");
        await mesos.Refused("settings.json is missing", "silo --work_dir=other", on: network.Machines[1]);
    }
}
