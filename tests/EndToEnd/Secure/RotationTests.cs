using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Secure;

/// <summary>A cluster with the operator's own certificates and credentials.</summary>
public sealed class RotationTests
{
    [Fact]
    public async Task Launches_go_on_while_a_secret_and_then_the_certificates_are_replaced()
    {
        await using var mesos = new Operator();
        var port = FreePorts.Next();
        await Shell("for ca in tls next; do for kind in silo agent; do $2 $ca $kind $kind 127.0.0.1 localhost; done; done");
        await Shell("echo agents old > agent.secret; echo admin one > admin.secret; cat *.secret > credentials");
        var silo = await mesos.Start($"silo --port={port} --credentials=credentials --authenticate --authenticate_agents {Of("silo")}");
        await mesos.Start($"agent --master=127.0.0.1:{port} --port=0 --credential=agent.secret {Of("agent")}");

        await Shell("echo admin second > admin.secret; { echo agents newer; cat admin.secret; } > credentials");
        await LogIn("tls");
        Assert.Equal("half", await mesos.Run("execute --name=half --command='echo half'"));

        await Shell("echo agents newer > agent.secret; cp next/silo.crt tls");
        await Eventually.Holds("the silo serves with the previous pair", async () =>
            await mesos.Run("roles") != "" && silo.Errors.Contains("The previous TLS files stay in force", StringComparison.Ordinal));
        await Shell("cp next/* tls");
        await LogIn("next");
        Assert.Equal("done", await mesos.Run("execute --name=done --command='echo done'"));

        static string Of(string kind) => $"--work_dir={kind} --tls_ca=tls/ca.crt --tls_cert=tls/{kind}.crt --tls_key=tls/{kind}.key";

        Task LogIn(string ca) => Eventually.Holds("the silo has reloaded its files", async () =>
            (await mesos.Try($"login --master=127.0.0.1:{port} --tls_ca={ca}/ca.crt --credential=admin.secret")).Code == 0);

        async Task Shell(string script)
        {
            await using var shell = TestShell.Start($"set -e; cd $1; {script}", mesos.Folder, $"{Repository.Root}/deploy/certificates.sh");
            Assert.True(await shell.Exit() == 0, shell.Output);
        }
    }
}
