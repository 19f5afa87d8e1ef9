using System.Net;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Networks;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Routes;

public sealed class EdgeClusterTests
{
    private const string Web = """
        id: web
        cmd: exec /usr/bin/python3 -m http.server $PORT0
        cpus: 0.1
        mem: 64
        portDefinitions: [{port: 0}]
        healthChecks: [{protocol: MESOS_TCP, portIndex: 0, intervalSeconds: 1}]
        publish:
          - {host: www.shop.test, acme: true, accessLog: true}
          - {host: unproven.shop.test, acme: true, redirectPort: 8080}
        """;

    private const string BindingKey = "c2VjcmV0LWtleS1vZi10aGUtZXh0ZXJuYWwtYWNjb3VudA";

    /// <summary>Pebble's directory, with the renewal information that Debian's Pebble lacks. The first certificate is overdue.</summary>
    private const string RenewalInfo = """
        const [cert, key] = ['crt', 'key'].map(kind => require('fs').readFileSync(`${process.argv[1]}/pebble.${kind}`));
        const pebble = 'https://127.0.0.1:14000', renewalInfo = 'https://127.0.0.1:14001/ari';
        const directory = { newNonce: `${pebble}/nonce-plz`, newAccount: `${pebble}/sign-me-up`, newOrder: `${pebble}/order-plz` };
        let first;
        require('https').createServer({ cert, key }, (request, response) => {
          if (request.url === '/dir') return response.end(JSON.stringify({ ...directory, renewalInfo }));
          const year = request.url === (first ??= request.url) ? 2000 : 2200;
          response.end(JSON.stringify({ suggestedWindow: { start: `${year}-01-01T00:00:00Z`, end: `${year}-01-02T00:00:00Z` } }));
          console.log(`asked about a certificate that is due in ${year}`);
        }).listen(14001, '127.0.0.1', () => console.log('listens'));
        """;

    [Fact]
    public async Task A_bound_account_gets_a_certificate_and_renews_it_when_the_authority_asks()
    {
        Assert.SkipUnless(TestNetwork.IsPossible, "network namespaces need root");
        await using var network = await TestNetwork.Start(1);
        var machine = network.Machines[0];
        await using var mesos = new Operator();
        await using var resolver = await StartResolver(machine);
        await using var pebble = await StartPebble(machine, mesos, needsBinding: true);
        await using var directory = TestProgram.StartCommand([.. machine.Enter, "node", "-e", RenewalInfo, mesos.Folder]);
        await directory.Says("listens");
        var token = (await mesos.Run($"init --ip={machine.Address} --work_dir=silo")).Split('=')[^1];
        var start = "silo --work_dir=silo --acme_directory=https://127.0.0.1:14001/dir --acme_ca=pebble.crt --acme_eab_kid=shop "
            + $"--acme_eab_key=file://{mesos.Write("eab.key", BindingKey + "\n")}";
        var silo = await mesos.Start(start, machine);
        await mesos.Start($"agent --join={token} --work_dir=edge", machine);

        await mesos.Try("service run -", input: string.Join('\n', Web.Split('\n')[..^1]));
        await directory.Says("due in 2000");

        // A restart spares the two minutes that lie between two orders.
        await Operator.Stop(silo);
        await mesos.Start(start, machine);
        await directory.Says("due in 2200");
        Assert.DoesNotContain(BindingKey, mesos.Transcript, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_team_gets_a_certificate_by_ACME_and_reads_its_access_log_and_a_drain_reaches_the_balancer()
    {
        Assert.SkipUnless(TestNetwork.IsPossible, "network namespaces need root");
        await using var network = await TestNetwork.Start(1);
        var machine = network.Machines[0];
        await using var mesos = new Operator();
        await using var resolver = await StartResolver(machine);
        await using var pebble = await StartPebble(machine, mesos);
        var token = (await mesos.Run($"init --ip={machine.Address} --work_dir=silo")).Split('=')[^1];
        await mesos.Start("silo --work_dir=silo --acme_directory=https://127.0.0.1:14000/dir --acme_ca=pebble.crt", machine);
        await mesos.Start($"agent --join={token} --work_dir=edge --router_health_port=8099", machine);
        await mesos.Run("login", "ada", await mesos.Run("user add ada --roles=shop --unix_users=daemon"));
        await mesos.Run("login", "bob", await mesos.Run("user add bob --roles=ads --unix_users=nobody"));
        await mesos.Run("publish allow shop --hosts=*.shop.test --ports=8080");

        await mesos.Try("service run -", "ada", Web);

        var root = mesos.Write("root.crt", await Curl("--cacert", $"{mesos.Folder}/pebble.crt", "https://127.0.0.1:15000/roots/0"));
        await Eventually.Holds("the redirect leads to a certified page", async () =>
            (await Curl("--cacert", root, "-L", "http://www.shop.test/?from=test")).Contains("stdout", StringComparison.Ordinal));
        Assert.Matches("acme/www.shop.test .*web", await mesos.Run("secret list", "ada"));
        await mesos.Refused("is in use by service", "secret remove acme/www.shop.test", "ada");
        Assert.Matches(@"http://www.shop.test/ .*\(redirects to HTTPS\)", await mesos.Run("service status web", "ada"));
        Assert.DoesNotContain("acme-account", await mesos.Run("secret list", "ada"), StringComparison.Ordinal);
        await Eventually.Holds("the failed order is a problem", async () =>
            (await mesos.Try("status", "ada")).Printed.Contains("no certificate could be ordered", StringComparison.Ordinal));

        Assert.Matches(@"""GET www.shop.test/\?from=test HTTP/2"" 200 \d+ms ", await mesos.Run("logs web --access", "ada"));
        Assert.DoesNotContain("from=test", (await mesos.Try("logs web --access", "bob")).Printed, StringComparison.Ordinal);

        Assert.Equal(HttpStatusCode.OK, await Health());
        await mesos.Run("service stop web", "ada");
        await mesos.Run($"drain {machine.Address}");
        await Eventually.Holds("the balancer is told", async () => await Health() == HttpStatusCode.ServiceUnavailable);
        await mesos.Run($"undrain {machine.Address}");
        await Eventually.Holds("the machine wants traffic again", async () => await Health() == HttpStatusCode.OK);

        async Task<HttpStatusCode> Health() => (await machine.Http.GetAsync($"http://{machine.Address}:8099/")).StatusCode;

        async Task<string> Curl(params string[] words)
        {
            await using var curl = TestProgram.StartCommand(
                [.. machine.Enter, "curl", "-s", "--noproxy", "*", "--connect-to", $"www.shop.test::{machine.Address}:", .. words]);
            await curl.Exit();
            return curl.Printed;
        }
    }

    /// <summary>It answers every name with the machine's address.</summary>
    private static async Task<TestProgram> StartResolver(TestMachine machine)
    {
        var resolver = TestProgram.StartCommand(
        [
            .. machine.Enter, "pebble-challtestsrv", "-dns01=127.0.0.1:8053", "-management=127.0.0.1:8055", "-http01=", "-https01=",
            "-tlsalpn01=", $"-defaultIPv4={machine.Address}", "-defaultIPv6=",
        ]);
        await resolver.Says("Starting management server");
        return resolver;
    }

    private static async Task<TestProgram> StartPebble(TestMachine machine, Operator mesos, bool needsBinding = false)
    {
        var folder = mesos.Folder;
        await using var openssl = TestProgram.StartCommand(
        [
            "openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=pebble", "-addext", "subjectAltName=IP:127.0.0.1",
            "-keyout", $"{folder}/pebble.key", "-out", $"{folder}/pebble.crt",
        ]);
        Assert.Equal(0, await openssl.Exit());
        var settings = mesos.Write("pebble.json", $$"""
            { "pebble": { "listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000", "httpPort": 80, "tlsPort": 443,
                "externalAccountBindingRequired": {{(needsBinding ? "true" : "false")}},
                "externalAccountMACKeys": { "shop": "{{BindingKey}}" },
                "certificate": "{{folder}}/pebble.crt", "privateKey": "{{folder}}/pebble.key" } }
            """);
        var pebble = TestProgram.StartCommand(
            [.. machine.Enter, "env", "PEBBLE_VA_NOSLEEP=1", "pebble", "-strict", $"-config={settings}", "-dnsserver=127.0.0.1:8053"]);
        await pebble.Says("ACME directory available");
        return pebble;
    }
}
